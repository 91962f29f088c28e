package content

import (
	"context"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/sendgate"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// This file lets a publisher compare its files with a receiver's, and repair the differences.

// survey implements hooks.Content.Survey.
func (c *Content) survey(ctx context.Context) (files []hooks.Surveyed[hooks.File], err error) {
	out, err := c.openOutbox()
	if err != nil {
		return nil, err
	}
	entries, err := out.Survey(ctx)
	for _, s := range entries {
		if !s.Entry.Deleted {
			f := hooks.File{SHA256: s.Entry.SHA256.String()}
			f.Group, f.Name = splitPath(s.Entry.Path)
			files = append(files, hooks.Surveyed[hooks.File]{Entry: f, Modes: c.dirs.ownModes(&s.Entry), Revision: s.Revision})
		}
	}
	return files, err
}

// repeat implements hooks.Content.Repeat.
func (c *Content) repeat(peer zyre.ID, key curve.Key, files []hooks.File) {
	var repeats []sendgate.Repeat
	for _, f := range files {
		if name, err := storeName(f.Group, f.Name); err == nil {
			repeats = append(repeats, sendgate.Repeat{Client: peer.String(), Key: key, Path: "/" + name, OnlyModes: f.SHA256 == ""})
		}
	}
	c.mu.Lock()
	servers := []*filemq.Server{c.server, c.groups}
	c.mu.Unlock()
	for _, server := range servers {
		c.restrict(server, sendgate.Gate{Only: []string{peer.String()}, Repeats: repeats})
	}
}
