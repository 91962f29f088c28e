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

// unpackSample copies one of the boxes that testdata/README.md describes.
func unpackSample(t *testing.T, name, path string) {
	packed := check.Must(os.ReadFile(filepath.Join("testdata", name)))
	data := check.Must(io.ReadAll(check.Must(gzip.NewReader(bytes.NewReader(packed)))))
	check.NoError(t, os.WriteFile(path, data, 0o600))
}

func TestReleasedBoxWithMembers(t *testing.T) {
	path := filepath.Join(t.TempDir(), "box.db")
	unpackSample(t, "v1-members.db.gz", path)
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
