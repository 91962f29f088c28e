package letters

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk/boxfile"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/letters/internal/box"
)

// poll polls the file and the wall clock, and passes both to the engine.
func (b *Box) poll() {
	view, err := b.file.View()
	b.log.fileError(err)
	b.do(func(now mono.Time) {
		if err != nil {
			b.engine.LookFailed()
		} else {
			b.engine.Looked(now, b.viewNow(view))
		}
	})
}

func (b *Box) viewNow(v boxfile.View) box.View {
	return box.View{Newest: v.Newest, Added: v.Added, Cancels: v.Cancels, Due: v.Due, Wall: b.wall().UnixMilli()}
}

// choreResult is the result of a chore's transaction.
type choreResult struct {
	newest  int64
	redated int
	expired []boxfile.Ended
}

// doChore performs a maintenance task (a chore), and reports its result to the engine.
func (b *Box) doChore(c *box.Chore) {
	w, err := b.write(c)
	done := box.Done{Written: err == nil, Newest: w.newest, Expired: len(w.expired)}
	if c.Scan {
		done.Chains, err = b.file.Chains(c.After)
		b.log.fileError(err)
		done.Scanned = err == nil
	}
	b.do(func(now mono.Time) {
		for _, l := range w.expired {
			b.ended(l)
		}
		if c.Scan && c.After == 0 {
			for key := range b.answers {
				b.answered(key) // Another program may have canceled the letter.
			}
		}
		b.engine.Did(now, c, done)
	})
}

// ended reports a letter that was settled without a response. The caller must hold mu.
func (b *Box) ended(l boxfile.Ended) {
	b.engine.Changed(l.Chain)
	b.answered(l.Key)
}

// write performs the transaction of a chore, and logs what it has done.
func (b *Box) write(c *box.Chore) (choreResult, error) {
	var w choreResult
	if !c.Writes() {
		return w, nil
	}
	err := b.file.Commit(context.Background(), func(tx *boxfile.Tx) (err error) {
		if err := store(tx, c); err != nil {
			return err
		}
		w, err = b.age(tx, c)
		return err
	})
	if err != nil {
		return choreResult{}, err
	}
	if c.Jump != 0 {
		b.log.Info("the clock has jumped: letters keep their remaining lifetime", "by", time.Duration(c.Jump)*time.Millisecond)
	}
	if w.redated > 0 {
		b.log.Warn("the timestamps of some letters are far from the current time, so the clock was or is wrong: their lifetime restarts", "letters", w.redated)
	}
	b.log.expired(w.expired)
	return w, nil
}

// store performs the steps of a chore that concern receipts and names.
func store(tx *boxfile.Tx, c *box.Chore) error {
	for _, r := range c.Receipts {
		if err := tx.PutReceipt(boxfile.Receipt(r)); err != nil {
			return err
		}
	}
	for _, n := range c.Names {
		if err := tx.PutName(boxfile.Name{Name: n.Name, Peer: n.Peer, Rank: int(n.Rank), Former: n.Former}); err != nil {
			return err
		}
		if n.Owner == "" {
			continue
		}
		if err := tx.PutOwner(boxfile.Owner{Peer: n.Peer, Member: n.Owner}); err != nil {
			return err
		}
	}
	if c.ForgetLanes > 0 {
		return tx.ForgetLanes(c.ForgetLanes)
	}
	return nil
}

// age performs the steps of a chore that adjust timestamps, and expire or delete letters.
func (b *Box) age(tx *boxfile.Tx, c *box.Chore) (w choreResult, err error) {
	if c.Jump != 0 {
		w.newest, err = tx.Shift(c.Wall, c.Jump, c.Known)
	}
	if err == nil && c.Tidy {
		w.redated, err = tx.RedateAll(c.Wall, c.Misdated)
	} else if err == nil && c.Expire {
		w.redated, err = tx.RedateOverdue(c.Wall, c.Misdated)
	}
	if err == nil && c.Expire {
		w.expired, err = tx.Expire(b.ending(c.Wall), box.ExpireAtOnce)
	}
	if err == nil && c.Tidy {
		err = tx.Forget(c.Forget, c.Misdated)
	}
	if err == nil && c.Tidy {
		err = tx.ForgetOwners()
	}
	return w, err
}
