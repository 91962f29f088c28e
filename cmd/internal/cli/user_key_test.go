package cli

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// "zyre publish" wrote the sample, whose key protects nothing. Never rewrite it.
func TestVersion1OfThePublisherKeyOpens(t *testing.T) {
	hosttest.NewHome(t)
	dir, err := os.UserConfigDir()
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("testdata/v1-publish.key")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(dir, fstest.MapFS{"zyre/publish.key": {Data: text}}); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(dir+"/zyre/publish.key", 0o600); err != nil {
		t.Fatal(err)
	}
	cert, err := publisherKey()
	if err != nil {
		t.Fatal(err)
	}
	if key := cert.PublicKey().String(); key != "i>IWsnS[ZWjC{:WWVvv}Sz/n&P:Zg*[SXMqnAk!i" {
		t.Errorf("the key is %s", key)
	}
}
