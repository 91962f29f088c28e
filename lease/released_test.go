package lease_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The sample has seen seven terms. See testdata/README.md.
func TestReleasedVoter(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	node := zyretest.Start(t, zyre.Config{ID: zyre.ID{1}})
	v, err := lease.Vote(meshtest.Attach(t, node), "primary", filepath.Join(dir, "v1.lease"))
	if err != nil {
		t.Fatal(err)
	}
	meshtest.Close(t, v)
	candidate := meshtest.Attach(t, zyretest.Start(t, zyre.Config{}, node))
	answer, err := candidate.Call(meshtest.Context(t), "lease/primary.show", nil)
	if err != nil {
		t.Fatal(err)
	}
	want := engine.Kept{Highest: 7, Epoch: 7, Holder: node.ID()}
	if state, err := engine.ParseState(string(answer)); err != nil || state.Kept != want {
		t.Errorf("the voter shows %q, want %v: %v", answer, want, err)
	}
	long.Only(t) // a restarted voter waits before it promises
	term, err := open(t, candidate, []zyre.ID{node.ID()}).Hold(meshtest.Context(t))
	if err != nil {
		t.Fatal(err)
	}
	meshtest.Close(t, term)
	if term.Epoch() <= want.Highest {
		t.Errorf("epoch %d follows %d", term.Epoch(), want.Highest)
	}
}
