package filemq_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// fetcher is an inbox that copies large files from another store.
type fetcher struct {
	*memstore.Store
	from  *memstore.Store
	calls chan filemq.Origin
	goOn  chan error // the results of the fetches
	ends  chan error // causes of canceled fetches
}

func (f *fetcher) Fetch(ctx context.Context, want filemq.Entry, from filemq.Origin, progress func(int64)) (filemq.Entry, int64, error) {
	f.calls <- from
	progress(want.Size / 2)
	select {
	case err := <-f.goOn:
		if err != nil {
			return filemq.Entry{}, 0, err
		}
	case <-ctx.Done():
		f.ends <- context.Cause(ctx)
		return filemq.Entry{}, 0, ctx.Err()
	}
	data, _ := f.from.Get(want.Path)
	return want, 7, f.Put(want.Path, data, want.ModTime)
}

// earlyFetcher also notes early announcements.
type earlyFetcher struct {
	*fetcher
	early chan filemq.Entry
}

func (f *earlyFetcher) FetchEarly(want filemq.Entry, from filemq.Origin) {
	f.calls <- from
	f.early <- want
}

func newFetcher(from *memstore.Store) *fetcher {
	return &fetcher{store(), from, make(chan filemq.Origin, 9), make(chan error, 9), make(chan error, 9)}
}

func inPieces(cfg *filemq.ServerConfig) { cfg.Pieces, cfg.PiecesFrom = 7000, 1000 }

func TestLargeFilesAreFetched(t *testing.T) {
	source := store()
	put(t, source, "large", random(1000))
	put(t, source, "small", random(999))
	inbox := newFetcher(source)
	s, atServer := serve(t, source, "127.0.0.1:0", inPieces)
	_, w := connect(t, s.Addr().String(), inbox, nil)
	if from := <-inbox.calls; from.Addr.String() != "127.0.0.1:7000" {
		t.Errorf("%+v", from)
	}
	half, small := false, false // in either order
	w.until("half of the large file, and the small one", func(ev *filemq.Event) bool {
		half = half || ev.Kind == filemq.Progress && ev.Path == "/photos/large" && ev.Offset == 500 && ev.Entry.Size == 1000
		small = small || ev.Kind == filemq.Delivered && ev.Path == "/photos/small"
		return half && small
	})
	if st := s.Stats(); st.Behind != 1 {
		t.Errorf("%+v", st)
	}
	inbox.goOn <- nil
	if ev := w.kind(filemq.Delivered, "/photos/large"); ev.Offset != 7 || ev.Entry.SHA256.IsZero() {
		t.Errorf("%+v", ev)
	}
	if ev := atServer.kind(filemq.Sent, "/photos/large"); ev.Offset != 7 {
		t.Errorf("%+v", ev)
	}
	w.same(inbox.Store, source)
	if st := s.Stats(); st.SentBytes != 999 {
		t.Errorf("%+v", st)
	}

	put(t, source, "large", random(2000))
	<-inbox.calls
	put(t, source, "large", random(3000)) // the file changes during the fetch
	if err := <-inbox.ends; err == nil || errors.Is(err, filemq.ErrRetracted) {
		t.Errorf("ended by %v", err)
	}
	<-inbox.calls
	_ = source.Delete(t.Context(), "large", then)
	if err := <-inbox.ends; !errors.Is(err, filemq.ErrRetracted) {
		t.Errorf("ended by %v", err)
	}
	w.kind(filemq.Deleted, "/photos/large")
	w.same(inbox.Store, source)
}

// A file that is still being hashed is announced only to inboxes that implement EarlyFetcher.
func TestFilesAreAnnouncedEarly(t *testing.T) {
	source := store()
	early, plain := &earlyFetcher{newFetcher(source), make(chan filemq.Entry, 9)}, newFetcher(source)
	s, _ := serve(t, source, "127.0.0.1:0", inPieces)
	_, w := connect(t, s.Addr().String(), early, nil)
	_, v := connect(t, s.Addr().String(), plain, nil)
	w.kind(filemq.Subscribed, "/photos")
	v.kind(filemq.Subscribed, "/photos")
	s.AnnounceEarly("/photos/large", 1000, then, filemq.SHA256{7})
	if e := <-early.early; e.Path != "large" || e.Size != 1000 || !e.ModTime.Equal(then) || e.SHA256 != (filemq.SHA256{7}) {
		t.Errorf("%+v", e)
	}
	if from := <-early.calls; from.Addr.String() != "127.0.0.1:7000" {
		t.Errorf("%+v", from)
	}
	s.EndEarly("/photos/large")
	put(t, source, "large", random(1000))
	early.goOn <- nil
	plain.goOn <- nil
	w.kind(filemq.Delivered, "/photos/large")
	v.kind(filemq.Delivered, "/photos/large")
	if len(early.calls) != 1 || len(plain.calls) != 1 {
		t.Errorf("%d and %d fetches", len(early.calls), len(plain.calls))
	}
}

func TestWithoutPiecesTheFileIsSent(t *testing.T) {
	long.Only(t)
	t.Parallel()
	source := store()
	put(t, source, "large", random(1_000_000))
	inbox := newFetcher(source)
	inbox.goOn <- fmt.Errorf("%w: connection refused", filemq.ErrPieces)
	s, _ := serve(t, source, "127.0.0.1:0", inPieces)
	_, w := connect(t, s.Addr().String(), inbox, nil)
	w.kind(filemq.Failed, "/photos/large")
	w.kind(filemq.Delivered, "/photos/large")
	w.same(inbox.Store, source)
	if st := s.Stats(); st.SentBytes != 1_000_000 {
		t.Errorf("%+v", st)
	}
}

func TestCloseCancelsAFetch(t *testing.T) {
	source := store()
	put(t, source, "large", random(1000))
	inbox := newFetcher(source)
	s, _ := serve(t, source, "127.0.0.1:0", inPieces)
	c, _ := connect(t, s.Addr().String(), inbox, nil)
	<-inbox.calls
	if err := c.Close(context.Background()); err != nil {
		t.Error(err)
	}
	if err := <-inbox.ends; !errors.Is(err, filemq.ErrClosed) {
		t.Errorf("ended by %v", err)
	}
}
