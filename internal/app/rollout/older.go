package rollout

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/clock/peerwait"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// This file is about receivers that answer no questions: earlier releases, chats, and programs
// with package content.

// clientID identifies a peer, whose ID can pass to another key.
type clientID struct {
	peer zyre.ID
	key  curve.Key
}

func (t *Tracker) clientOf(p *zyre.Peer) clientID {
	return clientID{p.ID, console.KeyOf(t.node, p.Headers)}
}

// client is what the servers of files have seen of a peer.
type client struct {
	seen     time.Time
	peer     *zyre.Peer            // as it was when it subscribed; nil if it had not entered
	groups   map[string]bool       // that its open connection has subscribed to
	failures map[hooks.File]string // reasons, by group and name
}

func (c *client) hasSubscribed() bool { return c != nil && len(c.groups) > 0 }

// client returns the record of a peer. The caller must hold mu.
func (t *Tracker) client(id clientID) *client {
	if t.clients[id] == nil {
		t.clients[id] = &client{groups: map[string]bool{}, failures: map[hooks.File]string{}}
	}
	t.clients[id].seen = time.Now()
	return t.clients[id]
}

// HasConnected reports whether a peer has subscribed to files, or has been sent one.
func (t *Tracker) HasConnected(p *zyre.Peer) bool {
	id := t.clientOf(p)
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.clients[id] != nil
}

// Watch makes a Content with these options report its subscribers to t.
func (t *Tracker) Watch(opt *content.Options) {
	hooks.Of(opt).OnSubscription = func(s hooks.Subscription) {
		p, isHere := t.node.Peer(s.Peer)
		t.mu.Lock()
		defer t.mu.Unlock()
		if !s.Ended {
			c := t.client(clientID{s.Peer, s.Key})
			c.groups[s.Group] = true
			if isHere && t.clientOf(&p).key == s.Key {
				c.peer = &p
			}
			return
		}
		for id, c := range t.clients {
			if id.peer == s.Peer { // the key of a closed connection is not known anymore
				clear(c.groups)
			}
		}
	}
}

// Note records the end of a transfer.
func (t *Tracker) Note(ev *content.Event) {
	id := clientID{ev.Peer, hooks.Guard(t.node).Key(ev.Peer)}
	file := hooks.File{Group: ev.Group, Name: ev.File.Path}
	t.mu.Lock()
	defer t.mu.Unlock()
	if ev.Kind == content.Failed {
		t.client(id).failures[file] = console.WithoutPackages(ev.Reason)
		return
	}
	c := t.client(id)
	delete(c.failures, file)
	if c.peer != nil {
		t.meet(c.peer, time.Now()) // its command may end the receiver before the next Look
	}
	for _, f := range t.followers {
		if f.id != id {
			continue
		}
		f.isInvolved = true
		select {
		case f.wake <- struct{}{}:
		default:
		}
	}
}

// isQuiet reports whether a receiver has had the time to fetch the files and to report failures.
func (t *Tracker) isQuiet(f *follower, now time.Time) bool {
	quiet := min(now.Sub(t.moved), now.Sub(f.met))
	return t.stats.Behind == 0 && quiet >= lookup.QuietTime+peerwait.ConnectTime(t.node)
}

// takesOffers reports whether offers can ask the receiver. They cannot name a file of a group.
func (f *follower) takesOffers() bool {
	return f.files[0].Group == "" && slices.Contains(f.peer.Groups, OffersGroup)
}

// offer offers files to a receiver, which answers when it has stored them.
func (t *Tracker) offer(ctx context.Context, p *zyre.Peer, files []hooks.File, see func(hooks.File, result)) error {
	for _, file := range files {
		text, err := t.content.Offer(ctx, file.Name)
		if err == nil {
			_, err = t.mesh.Call(ctx, content.OfferService, text, t.only(p)...)
		}
		failure, isRefused := errors.AsType[*service.Failure](err)
		switch {
		case err == nil:
			see(file, result{State: done})
		case isRefused:
			see(file, result{State: refused, Reason: console.WithoutPackages(failure.Text)}.checked())
		default:
			return err
		}
	}
	return nil
}

// judgeByTransfers takes the files for stored that a receiver has subscribed to, and has not
// reported as failed. The transfers must be quiet, and the caller must hold mu.
func (t *Tracker) judgeByTransfers(f *follower) {
	c := t.clients[f.id]
	if c == nil || t.stats.Files < len(t.files) || time.Since(c.seen) < lookup.QuietTime {
		return
	}
	for _, file := range f.files {
		reason, hasFailed := c.failures[hooks.File{Group: file.Group, Name: file.Name}]
		switch {
		case hasFailed:
			t.set(f, file, result{State: refused, Reason: reason})
		case c.groups[file.Group]:
			t.set(f, file, result{State: done})
		}
	}
}
