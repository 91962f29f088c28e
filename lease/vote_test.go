package lease_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// Renewals don't change the promise, but they bring back its file.
func TestAVoterWritesAMovedFileAgain(t *testing.T) {
	long.Only(t)
	t.Parallel()
	node, file := zyretest.Start(t, zyre.Config{}), filepath.Join(t.TempDir(), "primary.lease")
	m := meshtest.Attach(t, node)
	v, err := lease.Vote(m, "primary", file)
	if err != nil {
		t.Fatal(err)
	}
	meshtest.Close(t, v)
	term, err := open(t, m, []zyre.ID{node.ID()}).Hold(meshtest.Context(t))
	if err != nil {
		t.Fatal(err)
	}
	meshtest.Close(t, term)
	if err := os.Rename(file, file+".old"); err != nil {
		t.Fatal(err)
	}
	zyretest.Wait(t, func() bool {
		text, _ := os.ReadFile(file) // empty while it is missing
		return strings.HasPrefix(string(text), strconv.FormatUint(term.Epoch(), 10)+" ")
	}, "%s does not have the promise", file)
}

func TestALeafCannotVote(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		h := meshtest.AddHostWith(lan, "leaf", zyre.Config{Leaf: true})
		_, err := lease.Vote(h.Mesh, "primary", filepath.Join(h.Dir, "primary.lease"))
		if err == nil || !strings.Contains(err.Error(), "a leaf cannot vote") {
			t.Errorf("got %v", err)
		}
	})
}
