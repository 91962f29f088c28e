package letterscmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/postbox"
	"github.com/zyremesh/go-zyre/internal/disk/boxfile"
	"github.com/zyremesh/go-zyre/letters"
)

const unacknowledged = "the receiver has not acknowledged the letter yet: it waits in the box"

// follow adds the letter to a box that another program has open, and waits for its outcome. It
// returns the turn if the box becomes free before that. stays says that the program is no post.
func (p *poster) follow(ctx context.Context, stays bool) (*os.File, error) {
	p.out = console.NewPrinter(p.cmd.OutOrStdout(), p.flags.JSON)
	if p.key == "" {
		if err := p.consultFlags(); err != nil {
			return nil, err
		}
	}
	var ahead int64 // the number of the letter that goes next
	announced := false
	for {
		if err := p.add(ctx); err != nil {
			return nil, err
		}
		if stays && p.key != "" && !announced {
			announced = true
			p.out.Linef("in the box: the program that has it open sends it")
			if !p.cmd.Flags().Changed("wait") {
				return nil, p.leave()
			}
		}
		head, err := p.pending()
		if err != nil {
			return nil, err
		}
		if p.key != "" && head == nil {
			return nil, p.tell(unacknowledged)
		}
		turn, err := postbox.TakeTurn(p.path)
		stays = errors.Is(err, letters.ErrInUse)
		if !stays && !errors.Is(err, postbox.ErrPosting) {
			return turn, err
		}
		// Another post may close the box at any time, so a letter that moves is not left to it.
		if head != nil && !stays && (head.Seq != ahead || head.State == boxfile.Sent && head.Error == "") {
			ahead = head.Seq
			p.moved = time.Now()
		}
		if time.Since(p.moved) < p.patience(stays) && lifecycle.Pause(ctx, postbox.PollTime) == nil {
			continue
		}
		if p.key == "" {
			return nil, fmt.Errorf("waited %v: the program that has the box open has met no node called %q that takes letters; use the ID", p.wait, p.name)
		}
		return nil, p.tell(unacknowledged)
	}
}

// leave ends a post that does not wait for the outcome.
func (p *poster) leave() error {
	obstacle := p.obstacle()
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

// pending returns the letter that goes next in the chain, or nil unless the post's letter waits.
func (p *poster) pending() (*boxfile.Status, error) {
	if p.key == "" {
		return nil, nil
	}
	own, err := p.file.Status(p.key)
	if err != nil || !boxfile.Waits(own.State) {
		return nil, err
	}
	return p.file.Head(own.Chain)
}

// patience returns how long follow waits without progress. stays says that the program that has
// the box open is no post.
func (p *poster) patience(stays bool) time.Duration {
	if stays {
		return p.wait
	}
	return p.wait + min(p.wait, noticeTime)
}
