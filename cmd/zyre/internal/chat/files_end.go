package chat

import (
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/reach"
	"github.com/zyremesh/go-zyre/zyre"
)

// awaitFiles keeps the chat of a script until its files have arrived. Receivers get wait to ask
// for them. A person leaves at once, and has been told what that means.
func (c *chat) awaitFiles(ctx context.Context, heard <-chan zyre.Event, wait time.Duration) error {
	if _, piped := c.screen.(*plainScreen); !piped || len(c.files.arrived) == 0 {
		return nil
	}
	c.note("Waiting until the files have arrived.")
	beat := time.NewTicker(sideInterval)
	defer beat.Stop()
	var last content.Stats
	for changed := time.Now(); ; {
		select {
		case <-ctx.Done():
			return errors.New("stopped before the files had arrived")
		case ev := <-heard:
			c.handleEvent(&ev)
		case ev := <-c.files.events.Events:
			c.seeFile(&ev)
		case <-beat.C:
		}
		st := c.files.content.Stats()
		if st != last || st.Behind > 0 {
			last = st
			changed = time.Now()
		}
		quiet := time.Since(changed) - reach.ConnectTime(c.node) - cli.QuietTime
		switch {
		case quiet >= 0 && c.files.missing() <= int(st.Had):
			return nil
		case quiet >= wait:
			return errors.New("a file has reached nobody: the receivers need zyre chat --inbox FOLDER, and room in it")
		}
	}
}

// missing returns the number of published files that no receiver is known to have stored.
func (f *chatFiles) missing() (count int) {
	for _, arrived := range f.arrived {
		if !arrived {
			count++
		}
	}
	return count
}
