package pieces

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/link"
)

// digestRequest is a connection that requests the piece digests, the chunk list, or both,
// from a publisher. It implements link.Handler.
type digestRequest struct {
	g           *Get
	answer      chan error
	wantsSums   bool
	wantsChunks bool
	sums        []byte // written before answer, like chunks
	chunks      []deltaChunk

	answered bool // used only by the callbacks
}

// minDiskRate is the lowest expected disk throughput, in bytes per second. A publisher has to read
// the whole file to compute the digests.
const minDiskRate = 20 << 20

// maxExtensions limits how often the response timeout is restarted because at least firstChunk
// bytes have arrived. A chunk list can be up to 800 KB.
const maxExtensions = 30

// fetchDigests asks a publisher for the digests.
func (g *Get) fetchDigests(ctx context.Context, who swarm.Holder) ([]byte, error) {
	q := &digestRequest{g: g, wantsSums: true}
	if err := q.run(ctx, who); err != nil {
		return nil, err
	}
	return q.sums, nil
}

// fetchChunks asks a publisher for the chunks, and optionally for the digests.
func (g *Get) fetchChunks(ctx context.Context, who swarm.Holder, wantsSums bool) ([]byte, []deltaChunk, error) {
	q := &digestRequest{g: g, wantsSums: wantsSums, wantsChunks: true}
	if err := q.run(ctx, who); err != nil {
		return nil, nil, err
	}
	return q.sums, q.chunks, nil
}

// run connects and waits for the answer.
func (q *digestRequest) run(ctx context.Context, who swarm.Holder) error {
	g := q.g
	conn, err := g.dial(ctx, who, q.wantsSums)
	if err != nil {
		return fmt.Errorf("%w: %w", filemq.ErrPieces, err)
	}
	limit := answerTimeout + time.Duration(g.job.Want.Size/minDiskRate)*time.Second
	if q.wantsChunks {
		conn.Queue((&swarm.Msg{Kind: swarm.Cut}).Append(nil), nil)
	}
	q.answer = make(chan error, 1)
	if err := g.startConn(conn, q); err != nil {
		return err
	}
	defer conn.Close()
	for range maxExtensions {
		before, _ := conn.Moved()
		err = await(ctx, limit, q.answer)
		if after, _ := conn.Moved(); !errors.Is(err, errNoAnswer) || after-before < firstChunk {
			break
		}
	}
	return err
}

// Receive handles the answer.
func (q *digestRequest) Receive(_ *link.Conn, b *link.Batch) {
	for i := 0; i < b.Len() && !q.answered; i++ {
		err := q.g.h.parse(b.Head(i), q.handle)
		lacksChunks := q.wantsChunks && q.chunks == nil
		lacksSums := q.wantsSums && q.sums == nil
		isComplete := !lacksSums && !lacksChunks
		if err != nil || isComplete {
			q.reply(err)
		}
	}
}

func (q *digestRequest) handle(m *swarm.Msg) (err error) {
	switch {
	case m.Kind == swarm.Digests:
		q.sums = bytes.Clone(m.Sums)
		err = q.g.checkDigests(q.sums)
	case m.Kind == swarm.Chunks && q.wantsChunks:
		q.chunks, err = parseChunks(m.Data, q.g.layout.Size)
	case m.Kind != swarm.Peers:
		err = fmt.Errorf("%w: %q", errNoFile, m.Reason)
	}
	return err
}

// reply passes the answer to run, once.
func (q *digestRequest) reply(err error) {
	if q.answered {
		return
	}
	q.answered = true
	q.answer <- err
}

// Wrote does nothing.
func (q *digestRequest) Wrote(*link.Conn, int, int) {}

// Closed is the last callback.
func (q *digestRequest) Closed(conn *link.Conn, err error) {
	q.reply(errors.Join(errNoFile, err))
	q.g.h.endConn(conn)
	q.g.work.Done()
}
