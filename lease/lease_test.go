package lease_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}

// voters starts a voter on each of the first three nodes, with new files.
func voters(t *testing.T, nodes []*zyre.Node) (ids []zyre.ID, all []*service.Mesh) {
	t.Helper()
	for i, node := range nodes {
		m := meshtest.Attach(t, node)
		if all = append(all, m); i >= 3 {
			continue
		}
		v, err := lease.Vote(m, "primary", filepath.Join(t.TempDir(), "primary.lease"))
		if err != nil {
			t.Fatal(err)
		}
		meshtest.Close(t, v)
		ids = append(ids, node.ID())
	}
	return ids, all
}

func open(t *testing.T, m *service.Mesh, ids []zyre.ID) *lease.Lease {
	t.Helper()
	l, err := lease.Open(m, "primary", lease.Options{Voters: ids})
	if err != nil {
		t.Fatal(err)
	}
	meshtest.Close(t, l)
	return l
}

func TestHoldersTakeTurns(t *testing.T) {
	long.Only(t)
	t.Parallel()
	ids, m := voters(t, zyretest.Mesh(t, 4))
	first, second := open(t, m[0], ids), open(t, m[3], ids)
	term, err := first.Hold(meshtest.Context(t))
	if err != nil {
		t.Fatal(err)
	}
	short, cancel := context.WithTimeout(meshtest.Context(t), 2*time.Second)
	defer cancel()
	if _, err := second.Hold(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("a second holder: %v", err)
	}
	if err := errors.Join(term.Context().Err(), term.Close(meshtest.Context(t))); err != nil {
		t.Fatal(err)
	}
	if term.Context().Err() == nil {
		t.Error("the context of a closed term is not canceled")
	}
	next, err := second.Hold(meshtest.Context(t))
	if err != nil {
		t.Fatal(err)
	}
	if next.Epoch() <= term.Epoch() {
		t.Errorf("epoch %d follows %d", next.Epoch(), term.Epoch())
	}
	if err := next.Close(meshtest.Context(t)); err != nil {
		t.Error(err)
	}
}

func TestLostQuorumEndsTheTerm(t *testing.T) {
	long.Only(t)
	t.Parallel()
	nodes := zyretest.Mesh(t, 4)
	ids, m := voters(t, nodes)
	term, err := open(t, m[3], ids).Hold(meshtest.Context(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(nodes[0].Close(meshtest.Context(t)), nodes[1].Close(meshtest.Context(t))); err != nil {
		t.Fatal(err)
	}
	select {
	case <-term.Context().Done():
		if cause := context.Cause(term.Context()); !errors.Is(cause, lease.ErrLost) {
			t.Errorf("the term has ended: %v", cause)
		}
	case <-meshtest.Context(t).Done():
		t.Error("the term continues without a majority")
	}
	if err := term.Close(meshtest.Context(t)); err != nil {
		t.Error(err)
	}
}

func TestVoterFiles(t *testing.T) {
	t.Parallel()
	m := meshtest.Attach(t, zyretest.Start(t, zyre.Config{}))
	path := filepath.Join(t.TempDir(), "x.lease")
	if err := os.WriteFile(path, []byte("7 seven\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := lease.Vote(m, "x", path); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Errorf("a damaged file: %v", err)
	}
	// As another voter has it, saved by Notepad.
	if err := os.WriteFile(path, []byte("\ufeff7 3 "+m.Node().ID().String()+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	v, err := lease.Vote(m, "x", path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := lease.Vote(m, "y", path); err == nil || !strings.Contains(err.Error(), "only one instance of a voter") {
		t.Errorf("a file in use: %v", err)
	}
	if err := v.Close(meshtest.Context(t)); err != nil {
		t.Error(err)
	}
}

// TestVoterKeepsItsEpochAfterARestart restarts a voter. It must remember the epoch that it has granted.
func TestVoterKeepsItsEpochAfterARestart(t *testing.T) {
	long.Only(t)
	t.Parallel()
	m := meshtest.Attach(t, zyretest.Start(t, zyre.Config{}))
	path := filepath.Join(t.TempDir(), "x.lease")
	for _, want := range []string{"7 7 ", "7 7 "} {
		v, err := lease.Vote(m, "x", path)
		if err != nil {
			t.Fatal(err)
		}
		zyretest.Wait(t, func() bool {
			state, err := m.Call(meshtest.Context(t), "lease/x.take", []byte("7"))
			return err == nil && strings.HasPrefix(string(state), want)
		}, "the voter does not answer %q", want)
		if err := v.Close(meshtest.Context(t)); err != nil {
			t.Error(err)
		}
	}
	if text, err := os.ReadFile(path); err != nil || !strings.HasPrefix(string(text), "7 7 ") {
		t.Errorf("the file has %q, %v", text, err)
	}
}

func TestOpenRequiresDistinctVoters(t *testing.T) {
	t.Parallel()
	m := meshtest.Attach(t, zyretest.Start(t, zyre.Config{}))
	for _, ids := range [][]zyre.ID{nil, {{1}, {1}, {2}}} {
		if _, err := lease.Open(m, "x", lease.Options{Voters: ids}); err == nil {
			t.Errorf("voters %v are taken", ids)
		}
	}
}
