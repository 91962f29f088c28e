package lease_test

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/lease/recordfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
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

// The sample has seen two terms, and a rewrite. See testdata/README.md.
func TestReleasedRecord(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	check.NoError(t, os.CopyFS(dir, os.DirFS("testdata")))
	file := filepath.Join(dir, "v1-record.lease")
	stored := check.Must(recordfile.Read(file + ".record"))
	check.Equal(t, "the epochs of the fence and the version", [2]uint64{stored.Fence.Epoch, stored.Version.Epoch}, [2]uint64{2, 2})
	check.Equal(t, "the content", string(stored.Lines()), "count\t2\ngröße\t\"XL\"\norder/1\t{\"robot\":\"ann\"}\n")

	long.Only(t) // a restarted voter waits before it promises
	m := meshtest.Attach(t, zyretest.Start(t, zyre.Config{ID: zyre.ID{1}}))
	meshtest.Close(t, check.Must(lease.Vote(m, "primary", file)))
	check.NoError(t, open(t, m, []zyre.ID{{1}}).Run(meshtest.Context(t), func(ctx context.Context, term *lease.Term) error {
		return term.Update(ctx, func(tx *lease.Tx) error {
			want := map[string]any{"count": 2.0, "größe": "XL", "order/1": map[string]any{"robot": "ann"}}
			check.Equal(t, "the record", maps.Collect(tx.All[any]("")), want)
			tx.Set("count", 3)
			return nil
		})
	}))
	check.Equal(t, "the new count", check.Must(recordfile.Read(file+".record")).Get("count"), "3")
}
