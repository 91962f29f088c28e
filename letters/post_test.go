package letters_test

import (
	"context"
	"errors"
	"flag"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var limits = flag.Bool("limits", false, "fill boxes to their default limits, which takes minutes and 5 GB of disk")

func openBox(t *testing.T, m *person, path string, opts letters.Options) *letters.Box {
	box := check.Must(letters.Open(m.mesh, path, opts))
	meshtest.Close(t, box)
	return box
}

func TestPostAndAddShareTheLimits(t *testing.T) {
	t.Parallel()
	ctx := meshtest.Context(t)
	path := filepath.Join(t.TempDir(), "box.db")
	box := openBox(t, newPerson(t, "ann"), path, letters.Options{Letters: 3, Bytes: 10, Life: time.Hour})
	add := func(ctx context.Context, l letters.Letter) (string, error) { return letters.Add(ctx, path, l) }
	letter := func(size int) letters.Letter { return letters.Letter{To: zyre.ID{1}, Body: make([]byte, size)} }
	wantFull := func(size int) {
		t.Helper()
		_, addErr := add(ctx, letter(size))
		_, postErr := box.Post(ctx, letter(size))
		if !errors.Is(addErr, letters.ErrFull) || !errors.Is(postErr, letters.ErrFull) {
			t.Errorf("%d bytes: Add returns %v, and Post %v", size, addErr, postErr)
		}
	}
	posted := check.Must(box.Post(ctx, letter(4)))
	added := check.Must(add(ctx, letter(4)))
	wantFull(3)
	check.Must(add(ctx, letter(2)))
	wantFull(0)
	box.Cancel(ctx, added)
	check.Must(add(ctx, letter(4)))
	wantFull(0)
	boxfile.Use(ctx, path, func(f *boxfile.File) error {
		_, err := f.Cancel(ctx, posted, time.Now().UnixMilli())
		return err
	})
	check.Must(box.Post(ctx, letter(4)))
	wantFull(0)
	for s := range box.Letters(ctx) {
		if life := s.Expires.Sub(s.Posted); life != time.Hour {
			t.Errorf("%s lives %v", s.Key, life)
		}
	}
}

func TestConcurrentAdds(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	bob := newPerson(t, "bob", ann.node)
	var got mail
	bob.box.Receive("inbox", got.take)
	var all sync.WaitGroup
	for range 40 {
		all.Go(func() {
			if _, err := letters.Add(meshtest.Context(t), ann.path, letters.Letter{To: bob.id}); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	zyretest.Wait(t, func() bool { return len(got.list()) == 40 }, "not all letters arrive")
}

func TestInvalidServiceNamesAreRejected(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	for _, name := range []string{"print.color", "two words", "@print", "print.$ping"} {
		_, postErr := ann.box.Post(t.Context(), letters.Letter{Service: name})
		_, addErr := letters.Add(t.Context(), ann.path, letters.Letter{Service: name})
		if receiveErr := ann.box.Receive(name, failing); postErr == nil || addErr == nil || receiveErr == nil {
			t.Errorf("%q: Post returns %v, Add %v, and Receive %v", name, postErr, addErr, receiveErr)
		}
	}
}

// TestDefaultLimits fills a box, opens it again, and delivers letters from it.
func TestDefaultLimits(t *testing.T) {
	if !*limits {
		t.Skip("needs -limits")
	}
	for name, full := range map[string]struct{ count, size, posters int }{"letters": {1_000_000, 100, 500}, "bytes": {256, 16 << 20, 1}} {
		t.Run(name, func(t *testing.T) {
			ann := newPerson(t, "ann")
			bob := newPerson(t, "bob", ann.node)
			l := letters.Letter{To: zyre.ID{1}, Body: make([]byte, full.size)}
			first := ann.posts(letters.Letter{To: bob.id, Body: l.Body, Expires: time.Now().Add(3650 * day)})
			var all sync.WaitGroup
			for poster := range full.posters {
				all.Go(func() {
					for i := 1 + poster; i < full.count; i += full.posters {
						check.Must(ann.box.Post(t.Context(), l))
					}
				})
			}
			all.Wait()
			ann.goes()
			began := time.Now()
			ann.comes(bob.node)
			_, postErr := ann.box.Post(t.Context(), l)
			_, addErr := letters.Add(t.Context(), ann.path, l)
			if !errors.Is(postErr, letters.ErrFull) || !errors.Is(addErr, letters.ErrFull) {
				t.Errorf("Post returns %v, and Add %v", postErr, addErr)
			}
			bob.box.Receive("inbox", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, nil })
			check.Must(ann.box.Answer(t.Context(), first))
			check.Must(ann.box.Post(t.Context(), l))
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			t.Logf("opened, refused twice and delivered in %v, with a heap of %d MiB", time.Since(began), stats.HeapAlloc>>20)
			wantAllExpire(t, ann, full.count)
		})
	}
}

// wantAllExpire lets 31 days pass for a box, and waits for the end of its last letter.
func wantAllExpire(t *testing.T, p *person, count int) {
	var last string
	for _, s := range p.statuses() {
		last = s.Key
	}
	p.goes()
	shift := -(31 * day).Milliseconds()
	err := boxfile.Use(t.Context(), p.path, func(f *boxfile.File) error {
		return f.Commit(t.Context(), func(tx *boxfile.Tx) error {
			_, err := tx.Shift(time.Now().UnixMilli(), shift, int64(count+1))
			return err
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	p.comes()
	if _, err := p.box.Answer(t.Context(), last); !errors.Is(err, letters.ErrExpired) {
		t.Errorf("the last letter: %v", err)
	}
}
