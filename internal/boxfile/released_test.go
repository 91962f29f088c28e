package boxfile

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// testdata/README.md describes the sample.
func TestReleasedBoxWithMembers(t *testing.T) {
	packed := check.Must(os.ReadFile("testdata/v1-members.db.gz"))
	data := check.Must(io.ReadAll(check.Must(gzip.NewReader(bytes.NewReader(packed)))))
	path := filepath.Join(t.TempDir(), "box.db")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	f := check.Must(Open(t.Context(), path, nil))
	defer f.Close()

	var got []string
	for s, err := range f.List() {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%s, to %s, %d failures: %s", s.State, s.Member, s.Failures, s.Error))
	}
	want := []string{
		"done, to bob, 0 failures: ",
		"sent, to bob, 3 failures: the command ended with exit code 1: out of paper (500)",
		"waiting, to eve, 0 failures: ",
	}
	if !slices.Equal(got, want) {
		t.Errorf("letters: %q\nwant %q", got, want)
	}

	bob := check.Must(zre.ParseID("C5022BFF6DCC4B69984DF58ECE65D1E9"))
	if name := check.Must(f.Find("bob")); name != (Name{Name: "bob", Peer: bob, Rank: 3}) {
		t.Errorf("the name bob is stored as %+v", name)
	}
	if owners := check.Must(f.Owners()); !slices.Equal(owners, []Owner{{bob, "bob"}}) {
		t.Errorf("owners: %+v", owners)
	}
}
