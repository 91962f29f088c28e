package content

import (
	"errors"
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// Publish sends the file at path to all current and future peers, until Retract or Close is called.
// Receivers store it as name, which may contain slashes. The file is not copied, and later changes
// to it are published too. Peers keep their copies after Close. Publish does not wait for the
// transfers: see [Content.Flush].
//
// The error matches [engine.ErrName] if name is invalid, fs.ErrNotExist if the file does not exist,
// [ErrClosed] after Close, and roster.ErrDenied if the roster's rules do not allow this node to
// publish the name.
func (c *Content) Publish(path, name string) error { return c.PublishTo("", path, name) }

// PublishTo is like [Content.Publish], but publishes only to the current and future members of a group.
// This is not access control: any peer that knows the group's name can join it.
func (c *Content) PublishTo(group, path, name string) error {
	if _, err := c.ownName(group, name); err != nil {
		return err
	}
	return c.link(group, path, name, false)
}

// publishInPlace implements hooks.Content.PublishInPlace.
func (c *Content) publishInPlace(group, path, name string) error {
	return c.link(group, path, name, true)
}

// link publishes a file where it is. isCopy means that it is in a private directory, so that its mode means nothing.
func (c *Content) link(group, path, name string, isCopy bool) error {
	full, err := storeName(group, name)
	if err != nil {
		return err
	}
	out, err := c.openOutbox()
	if err != nil {
		return err
	}
	c.dirs.noteSource(full, isCopy)
	if err := out.Link(full, path); err != nil {
		return err
	}
	c.results.with(func(t *verdict.Table) { t.Promise(nameOf(full)) })
	return c.serve(group != "")
}

// unpublish implements hooks.Content.Unpublish.
func (c *Content) unpublish(group, name string) error {
	full, err := storeName(group, name)
	if err != nil {
		return err
	}
	out, err := c.openOutbox()
	if err == nil {
		out.Forget(full)
		c.results.with(func(t *verdict.Table) { t.Release(nameOf(full)) })
	}
	return err
}

// ownName returns the name of a file in the outbox, if this node may publish it.
func (c *Content) ownName(group, name string) (string, error) {
	full, err := storeName(group, name)
	if err != nil {
		return "", err
	}
	if c.isHidden(full) {
		if _, err := topOf(full); err != nil {
			return "", err
		}
	}
	return full, c.checkOwn(name)
}

// PublishReader reads r until EOF, stores the data in the outbox, and publishes it to all peers. Without
// Options.Outbox, the data is stored in a temporary directory or, if none is available, in up to 256 MiB
// of memory.
func (c *Content) PublishReader(r io.Reader, name string) error {
	if err := c.checkOwn(name); err != nil {
		return err
	}
	is := filemq.Entry{Path: name, Size: filemq.Unknown, ModTime: virtual.Now(c.node.Network())}
	return c.publishWritten("", is, func(w io.Writer) error {
		_, err := io.Copy(w, r)
		return err
	})
}

// publishWritten stores what write writes in the outbox, and publishes it.
func (c *Content) publishWritten(group string, is filemq.Entry, write func(io.Writer) error) error {
	name := is.Path
	full, err := storeName(group, name)
	if err != nil {
		return err
	}
	out, err := c.openOutbox()
	if err != nil {
		return err
	}
	is.Path = full
	p, err := out.Create(c.ctx, is)
	if err != nil {
		return err
	}
	if err := write(io.NewOffsetWriter(p, 0)); err != nil {
		return errors.Join(fmt.Errorf("content: %q: %w", name, err), p.Discard())
	}
	c.dirs.noteSource(full, c.opt.Outbox == "")
	if _, err := p.Commit(c.ctx, is); err != nil {
		return err
	}
	out.Unlink(full) // otherwise, Retract would only end an earlier Publish of that name
	return c.serve(group != "")
}

// Retract withdraws a file that was published to all peers. Peers remove their copies unless they
// have modified them, and offline peers do so when they reconnect. A file added with Publish stays
// on the local disk, whereas a file in the outbox is removed.
//
// With a roster, a node that is allowed to publish the name can also retract a file published by
// another member, or by an earlier run of this program. If the node is not allowed to publish the
// name, the error matches roster.ErrDenied.
func (c *Content) Retract(name string) error { return c.RetractFrom("", name) }

// RetractFrom is like [Content.Retract], for a file that was published to a group.
func (c *Content) RetractFrom(group, name string) error {
	full, err := c.ownName(group, name)
	if err != nil {
		return err
	}
	out, err := c.openOutbox()
	if err != nil {
		return err
	}
	c.results.with(func(t *verdict.Table) { t.Release(nameOf(full)) })
	if out.Unlink(full) {
		return nil
	}
	now := virtual.Now(c.node.Network())
	if err := out.Delete(c.ctx, full, now); err != nil || !c.guard.Policy().IsRoster() {
		return err
	}
	// The file may belong to another member.
	if err := out.MarkDeleted(full, now); err != nil {
		return err
	}
	return c.serve(group != "")
}
