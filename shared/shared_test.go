package shared_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}

func open(t testing.TB, node *zyre.Node, name string, opts shared.Options) *shared.Map {
	t.Helper()
	sm, err := shared.Open(meshtest.Context(t), meshtest.Attach(t, node), name, opts)
	if err != nil {
		t.Fatal(err)
	}
	meshtest.Close(t, sm)
	return sm
}

func maps(t *testing.T, n int) (all []*shared.Map) {
	// The first member waits longer for others if its node has peers, so a quick run starts them afterwards.
	nodes := zyretest.Mesh(t, long.Pick(1, n))
	for i := range n {
		if i == len(nodes) {
			nodes = append(nodes, zyretest.Start(t, zyre.Config{}, nodes...))
		}
		all = append(all, open(t, nodes[i], "lobby", shared.Options{}))
	}
	return all
}

// content returns all keys and values of a map.
func content(sm *shared.Map) string {
	var b strings.Builder
	for key, e := range sm.All("") {
		fmt.Fprintf(&b, "%s=%s ", key, e.Value)
	}
	return b.String()
}

func reads(t *testing.T, want string, all ...*shared.Map) {
	t.Helper()
	for _, sm := range all {
		zyretest.Wait(t, func() bool { return content(sm) == want }, "want %q", want)
	}
}

func TestWriteAndRead(t *testing.T) {
	long.Only(t)
	t.Parallel()
	m := maps(t, 3)
	ctx := meshtest.Context(t)
	err := errors.Join(m[0].Set(ctx, "a1", []byte("red")), m[1].Set(ctx, "b", []byte("blue")), m[2].Set(ctx, "a2", nil))
	if err != nil {
		t.Fatal(err)
	}
	reads(t, "a1=red a2= b=blue ", m...)
	if err := m[2].Delete(ctx, "a1"); err != nil {
		t.Fatal(err)
	}
	reads(t, "a2= b=blue ", m...)
	if e, ok := m[0].Get("b"); !ok || string(e.Value) != "blue" || time.Since(e.Time).Abs() > time.Minute {
		t.Errorf("%+v, %v", e, ok)
	}
}

func TestOpenIsComplete(t *testing.T) {
	t.Parallel()
	nodes := zyretest.Mesh(t, 1)
	first := open(t, nodes[0], "big", shared.Options{})
	for i := range 5000 {
		if err := first.Set(meshtest.Context(t), fmt.Sprintf("key%04d", i), []byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	late := open(t, zyretest.Start(t, zyre.Config{}, nodes...), "big", shared.Options{})
	if content(late) != content(first) {
		t.Errorf("a newcomer has %d bytes of %d", len(content(late)), len(content(first)))
	}
}

func TestBoundEntriesEndWithTheirNode(t *testing.T) {
	t.Parallel()
	nodes := zyretest.Mesh(t, 1)
	sm := open(t, nodes[0], "lobby", shared.Options{})
	guest := zyretest.Start(t, zyre.Config{}, nodes...)
	there := open(t, guest, "lobby", shared.Options{})
	if err := there.Set(meshtest.Context(t), "guest", []byte("here"), shared.Bound()); err != nil {
		t.Fatal(err)
	}
	reads(t, "guest=here ", sm)
	if err := guest.Close(meshtest.Context(t)); err != nil {
		t.Fatal(err)
	}
	reads(t, "", sm)
}

func TestTTL(t *testing.T) {
	t.Parallel()
	m := maps(t, 2)
	if err := m[0].Set(meshtest.Context(t), "soon", []byte("gone"), shared.TTL(200*time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	reads(t, "", m...)
}

func TestWatch(t *testing.T) {
	t.Parallel()
	m := maps(t, 2)
	ctx, cancel := context.WithCancel(meshtest.Context(t))
	defer cancel()
	if err := m[0].Set(ctx, "old", []byte("1")); err != nil {
		t.Fatal(err)
	}
	reads(t, "old=1 ", m[1])
	var told []string
	for c, err := range m[1].Watch(ctx, "") {
		switch {
		case err != nil:
			if !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		case c.Ready:
			told = append(told, "ready")
			err = m[0].Set(ctx, "new", []byte("2"))
		case c.New == nil:
			told = append(told, c.Key+" gone")
			cancel()
		default:
			told = append(told, c.Key+"="+string(c.New.Value))
			if c.Key == "new" {
				err = m[0].Delete(ctx, "old")
			}
		}
		if err != nil && !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
	}
	if want := []string{"old=1", "ready", "new=2", "old gone"}; !slices.Equal(told, want) {
		t.Errorf("told %q, want %q", told, want)
	}
}

func TestManyWritersAgree(t *testing.T) {
	long.Only(t)
	t.Parallel()
	m := maps(t, 4)
	var wait sync.WaitGroup
	for i, sm := range m {
		wait.Go(func() {
			for n := range 2000 {
				if err := sm.Set(meshtest.Context(t), fmt.Sprint("k", n%50), fmt.Append(nil, i, n)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wait.Wait()
	zyretest.Wait(t, func() bool {
		return content(m[0]) == content(m[1]) && content(m[1]) == content(m[2]) && content(m[2]) == content(m[3])
	}, "the maps differ")
}

func TestFileOutlivesTheMap(t *testing.T) {
	long.Only(t)
	t.Parallel()
	path := filepath.Join(t.TempDir(), "lobby.map")
	write := func(name string, do func(*shared.Map)) error {
		node := zyretest.Start(t, zyre.Config{})
		sm, err := shared.Open(meshtest.Context(t), meshtest.Attach(t, node), name, shared.Options{File: path})
		if err != nil {
			return err
		}
		do(sm)
		return sm.Close(meshtest.Context(t))
	}
	err := write("lobby", func(sm *shared.Map) {
		err := errors.Join(sm.Set(meshtest.Context(t), "a", []byte("1")), sm.Set(meshtest.Context(t), "b", []byte("2")), sm.Delete(meshtest.Context(t), "a"),
			sm.Set(meshtest.Context(t), "me", nil, shared.Bound()))
		if err != nil {
			t.Error(err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := write("lobby", func(sm *shared.Map) { reads(t, "b=2 ", sm) }); err != nil {
		t.Error(err)
	}
	if err := write("other", func(*shared.Map) {}); err == nil || !strings.Contains(err.Error(), "lobby") {
		t.Errorf("the file of another map: %v", err)
	}
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, whole[:len(whole)-3], 0o600); err != nil {
		t.Fatal(err)
	}
	if err := write("lobby", func(sm *shared.Map) { _ = content(sm) }); err != nil {
		t.Errorf("a file that was cut: %v", err)
	}
}

func TestLimits(t *testing.T) {
	t.Parallel()
	sm := open(t, zyretest.Start(t, zyre.Config{}), "small", shared.Options{Limits: engine.Limits{Entries: 2}})
	ctx := meshtest.Context(t)
	if err := sm.Set(ctx, "big", make([]byte, 2<<20)); !errors.Is(err, shared.ErrTooLarge) {
		t.Errorf("a value of 2 MiB: %v", err)
	}
	if err := errors.Join(sm.Set(ctx, "1", nil), sm.Set(ctx, "2", nil)); err != nil {
		t.Fatal(err)
	}
	if err := sm.Set(ctx, "3", nil); !errors.Is(err, shared.ErrFull) {
		t.Errorf("a third of two entries: %v", err)
	}
	if err := sm.Set(ctx, "a b", nil); err == nil {
		t.Error("a key with a space is taken")
	}
}

type cell struct{ X, Y int }

func TestTyped(t *testing.T) {
	t.Parallel()
	m := maps(t, 2)
	cells := shared.Of[cell](m[0])
	if err := errors.Join(cells.Set(meshtest.Context(t), "c", cell{1, 2}), m[0].Set(meshtest.Context(t), "d", []byte("no JSON"))); err != nil {
		t.Fatal(err)
	}
	if err := shared.Of[string](m[0]).Set(meshtest.Context(t), "c", "caf\xe9"); err == nil {
		t.Error("Set accepts a string that is not UTF-8")
	}
	if e, ok := cells.Get("c"); !ok || e.Value != (cell{1, 2}) {
		t.Errorf("%+v, %v", e, ok)
	}
	if e, ok := cells.Get("d"); ok {
		t.Errorf("a value of another type: %+v", e)
	}
	for key, e := range cells.All("") {
		if key != "c" || e.Value.Y != 2 {
			t.Errorf("%s: %+v", key, e)
		}
	}
}
