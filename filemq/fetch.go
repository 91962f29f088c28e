package filemq

import (
	"context"
	"errors"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// Fetcher is a Store that can download large files itself, instead of receiving them over the
// FILEMQ connection. It requests blocks of a file, called pieces, from any peers that have
// them. See ServerConfig.Pieces.
type Fetcher interface {
	Store
	// Fetch downloads and commits a file that the server has announced. The client calls it instead
	// of Create, WriteAt and Commit. It returns the entry, and the number of bytes that were already
	// present. It calls progress, never concurrently, with the number of bytes present so far. The
	// error matches ErrPieces if the server must send the file itself. If ctx ends, the store keeps
	// the partial file, unless the context's cause is ErrRetracted.
	Fetch(ctx context.Context, want Entry, from Origin, progress func(there int64)) (got Entry, had int64, err error)
}

// EarlyFetcher is a Fetcher that can start a download before the file's digest is known.
type EarlyFetcher interface {
	Fetcher
	// FetchEarly starts to download a file that the server is still hashing, and returns immediately.
	// Instead of the digest, want.SHA256 holds a temporary ID with which to request the file's data.
	// Once the digest is known, the client calls Fetch for the same file name. If that call never
	// comes, the store keeps the partial file.
	FetchEarly(want Entry, from Origin)
}

// deltaFetcher is a Fetcher that supports delta updates. It downloads changed files in pieces even if
// they are smaller than ServerConfig.PiecesFrom.
type deltaFetcher interface {
	Fetcher
	ReusesOldVersions()
}

// Origin identifies the first peer that a [Fetcher] should ask for a file's data.
type Origin struct {
	Addr netip.AddrPort // the address at which it serves pieces
	Key  curve.Key      // zero without CURVE
}

var (
	// ErrPieces means that a [Fetcher] found no peer from which to download the file, so the
	// server must send the file itself.
	ErrPieces = errors.New("filemq: pieces are not available")
	// ErrRetracted means that the server deleted a file during its download. The context passed
	// to Fetcher.Fetch is then canceled with ErrRetracted as its cause.
	ErrRetracted = errors.New("filemq: the file was retracted")
	// errReplaced is the cause with which a Fetch is canceled when a newer one replaces it.
	errReplaced = errors.New("filemq: the file has changed or was announced again")
)

// maxFetches limits the running and queued fetches. Beyond it, the client applies backpressure.
const maxFetches = 64

// fetch is a file that the inbox downloads itself.
type fetch struct {
	k      *inboxWriter
	op     engine.Keep
	cancel context.CancelCauseFunc
	ended  bool // its result is no longer needed; guarded by c.mu
}

// fetch starts a fetch. The caller must hold mu. fetch unlocks it while there are too
// many.
func (k *inboxWriter) fetch(op *engine.Keep) {
	for len(k.fetches) >= maxFetches && !k.c.stopped {
		k.cond.Wait()
	}
	inbox, _ := k.c.inboxes[op.Sub].(Fetcher)
	ln := k.c.conn
	if k.c.stopped || inbox == nil || ln == nil || ln.conn == nil {
		k.c.step(&engine.Kept{Serial: op.Serial, Ended: true})
		return
	}
	from := ln.origin(op)
	ctx, cancel := context.WithCancelCause(k.c.ctx)
	f := &fetch{k: k, op: *op, cancel: cancel}
	f.op.Data = nil
	k.fetches = append(k.fetches, f)
	k.c.work.Go(func() { f.run(ctx, inbox, from) })
}

// fetchEarly begins to get a file. The caller must hold mu.
func (k *inboxWriter) fetchEarly(op *engine.Keep) {
	inbox, _ := k.c.inboxes[op.Sub].(EarlyFetcher)
	if ln := k.c.conn; inbox != nil && ln != nil && ln.conn != nil {
		from := ln.origin(op)
		k.c.mu.Unlock()
		inbox.FetchEarly(op.Entry, from)
		k.c.mu.Lock()
	}
}

// origin returns where the server has the pieces of a file.
func (ln *clientConn) origin(op *engine.Keep) Origin {
	return Origin{Addr: netip.AddrPortFrom(ln.conn.Remote().Addr(), op.Pieces), Key: ln.conn.PeerKey()}
}

func (f *fetch) run(ctx context.Context, inbox Fetcher, from Origin) {
	k := f.k
	got, had, err := inbox.Fetch(ctx, f.op.Entry, from, f.progress)
	f.cancel(nil)
	k.c.mu.Lock()
	k.fetches = slices.DeleteFunc(k.fetches, func(other *fetch) bool { return other == f })
	in := &engine.Kept{Serial: f.op.Serial, Entry: got, From: had, Err: err, Never: isFinal(err), IsFailure: errors.Is(err, verdict.ErrFinal)}
	in.Ended = f.ended && err != nil
	in.Plain = errors.Is(err, ErrPieces)
	k.c.step(in)
	k.cond.Broadcast()
	k.c.unlockAndWait()
}

// progress reports how many bytes have arrived.
func (f *fetch) progress(there int64) {
	c := f.k.c
	c.mu.Lock()
	if !f.ended {
		c.step(&engine.Fetching{Serial: f.op.Serial, Bytes: there})
	}
	c.unlockAndWait()
}

// endFetch ends the fetch of the file that op is about, and waits for it. The caller must
// hold mu. endFetch unlocks it while it waits.
func (k *inboxWriter) endFetch(op *engine.Keep) {
	for {
		found := false
		for _, f := range k.fetches {
			if f.op.Sub != op.Sub || f.op.Entry.Path != op.Entry.Path {
				continue
			}
			found = true
			f.ended = true
			if op.Op == engine.KeepDelete {
				f.cancel(ErrRetracted)
			} else {
				f.cancel(errReplaced)
			}
		}
		if !found {
			return
		}
		k.cond.Wait()
	}
}

// stopFetches ends all fetches. The caller must hold mu.
func (k *inboxWriter) stopFetches() {
	for _, f := range k.fetches {
		f.ended = true
		f.cancel(ErrClosed)
	}
}
