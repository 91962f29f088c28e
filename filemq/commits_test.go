package filemq_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// slowDisk is a store that flushes the disk for several files at a time.
type slowDisk struct {
	*memstore.Store
	begun chan struct{}
}

func (s *slowDisk) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	p, err := s.Store.Create(ctx, want)
	return &slowPartial{p, s}, err
}

type slowPartial struct {
	filemq.Partial
	s *slowDisk
}

// Commit waits until another Commit has begun.
func (p *slowPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	select {
	case p.s.begun <- struct{}{}:
	case <-p.s.begun:
	case <-time.After(waitTimeout / 6):
		return filemq.Entry{}, context.DeadlineExceeded
	}
	return p.Partial.Commit(ctx, is)
}

// Files of a C server are committed at the same time, although it does not limit what may
// be sent again.
func TestSmallFilesFromACServerCommitConcurrently(t *testing.T) {
	inbox := &slowDisk{store(), make(chan struct{})}
	d, w := rawServer(t, inbox)
	d.want(ohai)
	d.send(ohaiOK)
	d.want(resyncPhotos)
	d.send(icanhazOK)
	d.want(nom2to40)
	other := strings.NewReplacer("736d616c6c", "6f74686572") // other.txt
	d.send(dataSmallWithoutHd, endSmall, other.Replace(dataSmallWithoutHd), other.Replace(endSmall))
	done := 0
	w.until("two files", func(ev *filemq.Event) bool {
		if ev.Kind == filemq.Failed {
			t.Fatalf("%s: %s", ev.Path, ev.Reason)
		}
		if ev.Kind == filemq.Delivered {
			done++
		}
		return done == 2
	})
}

// Delete waits until another Delete has begun.
func (s *slowDisk) Delete(ctx context.Context, path string, at time.Time) error {
	select {
	case s.begun <- struct{}{}:
	case <-s.begun:
	case <-time.After(waitTimeout / 6):
		return context.DeadlineExceeded
	}
	return s.Store.Delete(ctx, path, at)
}

func TestConsecutiveDeletionsRunConcurrentlyAndEndInOrder(t *testing.T) {
	source, inbox := store(), &slowDisk{store(), make(chan struct{})}
	for _, name := range []string{"a", "b"} {
		put(t, source, name, []byte(name))
		put(t, inbox.Store, name, []byte(name))
		check.NoError(t, source.Delete(t.Context(), name, then))
	}
	server, _ := serve(t, source, "127.0.0.1:0", nil)
	_, w := connect(t, server.Addr().String(), inbox, nil)
	w.kind(filemq.Deleted, "/photos/a")
	w.kind(filemq.Deleted, "/photos/b")
}
