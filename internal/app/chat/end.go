package chat

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/clock/peerwait"
)

const (
	// farewellTime is how long the last whispers of a person who leaves may take.
	farewellTime = 2 * time.Second
	// lookInterval is the time between two looks at transfers, while there are any.
	lookInterval = 200 * time.Millisecond
)

// finish ends the chat at the user's wish. A person leaves at once, and a script waits for what it has
// begun.
func (c *Session) finish(ctx context.Context) error {
	defer c.markRead()
	if !c.isPiped {
		if c.jobs > 0 {
			c.note("Files that are not complete, because you leave: %d.", c.jobs)
		}
		c.awaitLastWhispers(ctx)
		return nil
	}
	waiting := 0
	c.inBackground(func() error {
		waiting = c.talk.AwaitWhispers(ctx)
		return nil
	}, func(error) {})
	for c.jobs > 0 || c.talk.IsFetchingHistory() {
		if !c.look(ctx) {
			return errors.New("stopped before the whispers, files and history had arrived")
		}
	}
	if c.talk.Dir() == "" {
		c.lost += waiting
	}
	err := c.awaitFiles(ctx)
	if c.lost > 0 {
		err = errors.Join(err, fmt.Errorf("whispers and files that have not arrived: %d", c.lost))
	}
	return err
}

// look handles what happens next, or waits for lookInterval. It returns false if ctx has ended.
func (c *Session) look(ctx context.Context) bool {
	brief, cancel := context.WithTimeout(ctx, lookInterval)
	defer cancel()
	c.step(brief, nil)
	return ctx.Err() == nil
}

// awaitLastWhispers gives whispers to people who are here a moment to arrive.
func (c *Session) awaitLastWhispers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), farewellTime)
	defer cancel()
	waiting := c.talk.AwaitWhispers(ctx)
	c.takeEvents()
	switch {
	case waiting == 0:
	case c.talk.Dir() == "":
		c.note("Whispers that are lost, because this chat stores nothing: %d.", waiting)
	default:
		c.note("Whispers that still wait: %d. They go out when you and their receiver are both here.", waiting)
	}
}

// inputEnded returns an error if a line of a script was not sent. A person has seen it on the screen.
func (c *Session) inputEnded() error {
	if c.isPiped && c.unsent > 0 {
		return fmt.Errorf("lines that were not sent: %d", c.unsent)
	}
	return nil
}

// awaitFiles keeps the chat of a script until its files have arrived. Receivers get --wait to ask for
// them.
func (c *Session) awaitFiles(ctx context.Context) error {
	if c.files.stats().Files == 0 && len(c.files.untaken) == 0 && len(c.files.inboxOnly) == 0 {
		return nil
	}
	c.note("Waiting until the files have arrived.")
	var last content.Stats
	stall := c.opt.MTU.NewStall(c.node.Peers)
	for changed := time.Now(); ; {
		if !c.look(ctx) {
			return errors.New("stopped before the files had arrived")
		}
		st := c.files.stats()
		if hole := stall.Check(&st); hole != nil {
			return hole
		}
		if st != last || st.Behind > 0 || c.talk.IsSendingFile() {
			last = st
			changed = time.Now()
		}
		quiet := time.Since(changed) - peerwait.ConnectTime(c.node) - lookup.QuietTime
		isKept := c.talk.Dir() != "" && c.talk.History() == talk.Shared
		switch {
		case quiet >= 0 && c.files.missing() <= int(st.Had):
			return nil
		case quiet >= c.opt.Wait && isKept:
			c.note("A file has reached nobody yet. People can /get it whenever this chat runs.")
			return nil
		case quiet >= c.opt.Wait:
			return errors.New("a file has reached nobody: the receivers need to /get it within --wait, or zyre chat --inbox FOLDER and room in it")
		}
	}
}
