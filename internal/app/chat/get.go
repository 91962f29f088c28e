package chat

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
)

// A download is an attachment that /get is fetching.
type download struct {
	talk.Message
	have atomic.Int64 // bytes
}

// get saves an attachment in the background.
func (c *Session) get(ctx context.Context, which string) {
	m, ok := c.findAttachment(which)
	name := console.Escape(m.File.Name)
	switch {
	case !ok && which == "":
		c.notSent("Nobody has offered you a file.")
		return
	case !ok:
		c.notSent("No file has the number or name “%s”. The number is shown with the offer; /search finds old offers.", console.Escape(which))
		return
	case slices.ContainsFunc(c.downloads, func(d *download) bool { return d.ID == m.ID }):
		c.note("%s is already being downloaded.", name)
		return
	}
	d := &download{Message: m}
	c.downloads = append(c.downloads, d)
	c.saved[m.ID] = true
	c.showProgress(d)
	var path string
	c.inBackground(func() error {
		file, err := c.seat.Fetch(ctx, m.ID, d.have.Store)
		if err != nil {
			return err
		}
		defer file.Close() // it is only read
		defer context.AfterFunc(ctx, func() { _ = file.Close() })()
		path, err = saveNew(downloadDir(c.opt.Content.Inbox), safeName(m.File.Name), file)
		return err
	}, func(err error) {
		c.downloads = slices.DeleteFunc(c.downloads, func(other *download) bool { return other == d })
		c.showProgress(d)
		if err != nil {
			c.failedTransfers++
			delete(c.saved, m.ID)
			c.note("%s is not saved: %s", name, console.Escape(err.Error()))
			return
		}
		c.note("Saved %s (100 %% of %s) as %s", name, console.SizeText(m.File.Size), console.Escape(path))
	})
}

// showProgress shows how far the downloads are, and repeats that as long as d is among them.
func (c *Session) showProgress(d *download) {
	var parts []string
	for _, d := range c.downloads {
		percent := 100 * d.have.Load() / max(1, d.File.Size)
		parts = append(parts, fmt.Sprintf("Getting %d %% of %s: %s", percent, console.SizeText(d.File.Size), console.Escape(d.File.Name)))
	}
	c.display.Progress(strings.Join(parts, "; "))
	if slices.Contains(c.downloads, d) {
		c.after(pollInterval, func() { c.showProgress(d) })
	}
}

// findAttachment resolves the argument of /get. Among files with the same name, it prefers the latest one
// that has not been saved yet.
func (c *Session) findAttachment(which string) (talk.Message, bool) {
	if n, err := strconv.Atoi(which); err == nil {
		if m, ok := c.style.Numbered(n); ok {
			return m, true
		}
	}
	var offers []talk.Message
	for _, room := range append(c.talk.Rooms(), talk.Whispers) {
		for _, m := range c.seat.Messages(room, -1) {
			isMeant := which == "" || m.File.Name == which || lookup.SameName(m.File.Name, unquoted(which))
			if m.File != (talk.File{}) && !m.Own && isMeant {
				offers = append(offers, m)
			}
		}
	}
	if len(offers) == 0 {
		return talk.Message{}, false
	}
	slices.SortStableFunc(offers, func(a, b talk.Message) int { return a.Time.Compare(b.Time) })
	for _, m := range slices.Backward(offers) {
		if which == "" || !c.saved[m.ID] {
			return m, true
		}
	}
	return offers[len(offers)-1], true
}
