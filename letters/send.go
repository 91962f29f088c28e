package letters

import (
	"context"
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// readHeads reads the first pending letter of each chain, and passes it to the engine.
func (b *Box) readHeads(chains []string) {
	for _, chain := range chains {
		if b.ctx.Err() != nil {
			return
		}
		s, err := b.file.Head(chain)
		b.log.fileError(err)
		b.do(func(now mono.Time) {
			switch {
			case err != nil:
				b.engine.Unread(chain)
			case s == nil:
				b.engine.Head(now, chain, nil, zyre.ID{})
			default:
				head := box.Letter{Seq: s.Seq, Key: s.Key, To: s.To, Member: s.Member, Service: s.Service, Size: s.Size, Doubts: s.Doubts}
				b.engine.Head(now, chain, &head, s.Last)
			}
		})
	}
}

// send makes one delivery attempt.
func (b *Box) send(ctx context.Context, s box.Send) {
	report := b.try(ctx, s)
	b.do(func(now mono.Time) {
		b.stopFlight(s.Seq)
		report(now)
	})
}

// stopFlight cancels the call of a letter. The caller must hold mu.
func (b *Box) stopFlight(seq int64) {
	if cancel := b.flights[seq]; cancel != nil {
		cancel()
		delete(b.flights, seq)
	}
}

// try marks a letter as sent, and sends it. It returns the engine input that reports the result.
func (b *Box) try(ctx context.Context, s box.Send) func(mono.Time) {
	gone := func(mono.Time) { b.engine.Gone(s.Seq) }
	unsent := func(now mono.Time) { b.engine.Unsent(now, s.Seq) }
	l, err := b.file.Content(s.Seq)
	b.log.fileError(err)
	waits := boxfile.Waits(l.State)
	overdue := min(s.Wall, b.wall().UnixMilli()) - l.Expires
	hasExpired := overdue >= 0 && overdue <= box.MaxOverdue.Milliseconds() // A misdated letter need not wait for its new date.
	hasExpiredWaiting := waits && hasExpired
	if err != nil || hasExpiredWaiting {
		return unsent
	}
	if waits && l.Last != s.Peer {
		others := slices.DeleteFunc(slices.Clone(s.Doubts), func(id zyre.ID) bool { return id == s.Peer })
		err = b.file.Commit(ctx, func(tx *boxfile.Tx) (err error) {
			waits, err = tx.MarkSent(s.Seq, s.Peer, others)
			return err
		})
	}
	if boxfile.Full(err) {
		_ = b.file.Commit(ctx, func(tx *boxfile.Tx) error { return tx.NoteUnsent(s.Seq, err) }) // The file logs a failure.
	}
	if err != nil {
		return unsent
	}
	if !waits {
		return gone
	}
	toKey := service.ToKey(s.PeerKey) // Another key may have taken over the ID since.
	answer, err := b.mesh.Call(ctx, s.Service, l.Body,
		service.Key(l.Key), service.To(s.Peer), toKey, service.NoWait(), service.Patience(box.AnswerTime))
	if errors.Is(err, zyre.ErrTooLarge) {
		// The letter was not sent, so it must not stick to a receiver with a low limit.
		err = errtext.New(err.Error(), service.ErrBusy)
	}
	return func(mono.Time) { b.engine.Answered(s.Seq, answer, err) }
}

// noteCrowded records why letters wait. The file logs a failure.
func (b *Box) noteCrowded(seqs []int64) {
	_, _ = boxfile.CommitEach(b.ctx, b.file, seqs, (*boxfile.Tx).NoteCrowded)
}

// save writes the result of a delivery attempt.
func (b *Box) save(r box.Result) {
	var ended []boxfile.Ended
	var marked int64
	err := b.file.Commit(context.Background(), func(tx *boxfile.Tx) (err error) {
		if r.Outcome == box.Postponed {
			return tx.NoteFailure(r.Seq, r.Reason, r.Doubts)
		}
		marked = 0 // The transaction may be a retry.
		end := &boxfile.Ending{State: boxfile.Done, Wall: b.wall().UnixMilli(), Promptly: box.Promptly.Milliseconds()}
		if r.Outcome == box.Rejected {
			end.State = boxfile.Failed
		}
		end.Reason = r.Reason
		end.Answer = r.Answer
		ended, err = tx.Settle(r.Seq, end)
		if err == nil && len(ended) > 0 && b.ctx.Err() == nil {
			marked, err = tx.MarkNext(ended[0].Chain, r.Peer)
		}
		return err
	})
	if err != nil {
		ended = nil
	}
	b.do(func(now mono.Time) {
		b.engine.Saved(now, r.Seq, err == nil, marked)
		for _, l := range ended {
			b.settled(l)
			if b.file.NoteDelivered(r.Seq) {
				b.startCompaction(now)
			}
		}
	})
}
