package letters

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/letters/engine"
	"github.com/zyremesh/go-zyre/service"
)

const (
	answerTime = time.Hour           // without progress, after which a letter is sent again
	lookEvery  = time.Second         // for letters that other programs have added
	keepTime   = 30 * 24 * time.Hour // settled letters
	tidyEvery  = time.Hour
)

// run sends letters, and looks after the store every second.
func (b *Box) run() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	var looked, tidied time.Time
	for failed := false; ; {
		if now := time.Now(); now.Sub(looked) >= lookEvery {
			looked = now
			err := b.store.checkPath()
			if err == nil {
				err = errors.Join(b.notice(), b.remember(), b.expire(b.store.wall()))
			}
			if err == nil && now.Sub(tidied) >= tidyEvery {
				tidied = now
				err = b.tidy(b.store.wall())
			}
			if err != nil && !failed && b.ctx.Err() == nil {
				b.log.Error("the box of letters cannot be read or written", "file", b.store.path, "error", err)
			}
			failed = err != nil
		}
		next := looked.Add(lookEvery)
		b.mu.Lock()
		for c := b.outbox.Ready(b.now()); c != nil; c = b.outbox.Ready(b.now()) {
			ctx, cancel := context.WithCancel(b.ctx)
			b.flights[c.Letter.Seq] = cancel
			b.done.Go(func() { b.send(ctx, c) })
		}
		if at := b.outbox.Next(); at < mono.Time(next.Sub(b.start)) {
			next = b.start.Add(time.Duration(at))
		}
		b.mu.Unlock()
		timer.Reset(max(time.Until(next), 0))
		select {
		case <-timer.C:
		case <-b.wake:
		case <-b.ctx.Done():
			return
		}
	}
}

// expire ends letters whose time is over.
func (b *Box) expire(now time.Time) error {
	var due bool
	err := b.store.read.QueryRow("SELECT EXISTS (SELECT 1 FROM letters WHERE "+unsettled+" AND expires <= ?)", now.UnixMilli()).Scan(&due)
	if err == nil && due {
		_, err = b.settle(b.ctx, ending{state: Expired}, "expires <= ?1", now.UnixMilli())
	}
	return err
}

// tidy forgets letters that were settled long ago.
func (b *Box) tidy(now time.Time) error {
	return b.store.commit(b.ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec("DELETE FROM letters WHERE NOT "+unsettled+" AND posted < ?", now.Add(-keepTime).UnixMilli())
		return err
	})
}

const markSent = "UPDATE letters SET state = 'sent', last = ? WHERE seq = ? AND " + unsettled

// send sends a letter once, and does what the answer means.
func (b *Box) send(ctx context.Context, c *engine.Chain) {
	settled, err := b.try(ctx, c)
	b.mu.Lock()
	b.flights[c.Letter.Seq]()
	delete(b.flights, c.Letter.Seq)
	if settled {
		b.outbox.Settled(c)
	} else {
		b.outbox.Again(b.now(), c)
	}
	err = errors.Join(err, b.first(c.Name))
	b.mu.Unlock()
	if err != nil && b.ctx.Err() == nil {
		b.log.Error("a letter cannot be sent: the box cannot be read or written", "file", b.store.path, "error", err)
	}
	b.signal()
}

// try reports whether the letter is settled.
func (b *Box) try(ctx context.Context, c *engine.Chain) (settled bool, err error) {
	var key, last string
	var state State
	var body []byte
	l, to := &c.Letter, formatID(c.Peer)
	err = b.store.read.QueryRowContext(ctx, "SELECT key, state, last, body FROM letters WHERE seq = ?", l.Seq).Scan(&key, &state, &last, &body)
	if err != nil || state != Waiting && state != Sent {
		return err == nil, err
	}
	if state != Sent || last != to {
		err := b.store.commit(ctx, func(tx *sql.Tx) error {
			_, err := b.store.exec(tx, markSent, to, l.Seq)
			return err
		})
		if err != nil {
			return false, err
		}
	}
	answer, err := b.mesh.Call(ctx, l.Service, body, service.Key(key), service.To(c.Peer), service.NoWait(), service.Patience(answerTime))
	end := ending{state: Done, answer: answer, to: to}
	if refusal := engine.Refusal(err); refusal != nil {
		end.state, end.reason = Failed, fmt.Sprintf("%d %s", refusal.Code, refusal.Text)
	} else if err != nil {
		return false, nil // it is sent again
	}
	_, err = b.settle(context.WithoutCancel(ctx), end, "seq = ?1", l.Seq)
	return err == nil, err
}
