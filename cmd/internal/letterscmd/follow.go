package letterscmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters"
)

const unacknowledged = "the receiver has not acknowledged the letter yet: it stays in the box"

// follow adds the letter to a box that another program has open, and waits for its outcome. If the box
// becomes free first, follow returns the turn lock. longRunning is true if the other program is not a
// "zyre post".
func (p *poster) follow(ctx context.Context, longRunning bool) (*disk.Locked, error) {
	p.out = console.NewPrinter(p.cmd.OutOrStdout(), p.flags.JSON)
	if p.key == "" {
		if err := p.applyPolicy(); err != nil {
			return nil, err
		}
	}
	var ahead int64 // sequence number of the next letter to be sent
	announced := false
	for {
		if err := p.add(ctx); err != nil {
			return nil, err
		}
		if longRunning && p.key != "" && !announced {
			announced = true
			p.out.Linef("queued in the box: the program that has the box open will send it")
			if !p.cmd.Flags().Changed("wait") {
				return nil, p.leave()
			}
		}
		head, err := p.pending()
		if err != nil {
			return nil, err
		}
		if p.key != "" && head == nil {
			return nil, p.printOutcome(unacknowledged)
		}
		turn, err := TakeTurn(p.path)
		longRunning = errors.Is(err, letters.ErrInUse)
		if !longRunning && !errors.Is(err, ErrPosting) {
			return turn, err
		}
		// Another post may close the box at any time, so keep waiting while the letters make progress.
		hasAdvanced := head != nil && head.Seq != ahead
		isBeingSent := head != nil && head.State == boxfile.Sent && head.Error == ""
		makesProgress := hasAdvanced || isBeingSent
		if makesProgress && !longRunning {
			ahead = head.Seq
			p.lastProgress = time.Now()
		}
		if time.Since(p.lastProgress) < p.idleTimeout(longRunning) && clock.Sleep(ctx, PollTime) == nil {
			continue
		}
		if p.key == "" {
			return nil, fmt.Errorf("waited %v: another program has the box open, and has not found a node named %q that receives letters; use the receiver's ID instead", p.wait, p.name)
		}
		return nil, p.printOutcome(unacknowledged)
	}
}

// leave reports the letter as queued, without waiting for its outcome.
func (p *poster) leave() error {
	obstacle := p.blockingFailure()
	if obstacle != "" {
		p.out.Linef("%s", console.Escape(obstacle))
	}
	p.out.Object(result{"LETTER", p.key, boxfile.Waiting, obstacle})
	return p.out.Flush()
}

// add adds the letter as soon as its receiver is known.
func (p *poster) add(ctx context.Context) error {
	if err := p.followName(ctx); err != nil || p.key != "" || !p.addressed() {
		return err
	}
	return p.post(ctx)
}

// pending returns the head of the letter's chain, or nil if the letter is not pending.
func (p *poster) pending() (*boxfile.Status, error) {
	if p.key == "" {
		return nil, nil
	}
	own, err := p.file.Status(p.key)
	if errors.Is(err, boxfile.ErrUnknown) {
		return nil, nil // A box on a full disk forgets settled letters.
	}
	if err != nil || !boxfile.Waits(own.State) {
		return nil, err
	}
	head, err := p.file.Head(own.Chain)
	if head != nil {
		head.Trouble = own.Trouble
	}
	return head, err
}

// idleTimeout returns how long follow waits without progress. longRunning is true if the program that
// has the box open is not a "zyre post".
func (p *poster) idleTimeout(longRunning bool) time.Duration {
	if longRunning {
		return p.wait
	}
	return p.wait + min(p.wait, pickupDelay)
}
