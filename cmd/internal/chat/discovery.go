package chat

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// This file makes a script wait for its peers. An interactive user can see who is online, and need not wait.

const (
	// personInterval is how often a script looks for a person.
	personInterval = 20 * time.Millisecond
	// maxContactWait limits the wait for offline contacts. It covers lost beacons, and their messages stay queued.
	maxContactWait = 5 * time.Second
	// maxAwaitedContacts limits namedPeople.offline.
	maxAwaitedContacts = 1024
)

// roomSender implements talk.RoomSender.
type roomSender struct {
	node   *zyre.Node
	fanout *fanout.Fanout
}

func (s roomSender) Send(ctx context.Context, room string, size int, send func(context.Context, talk.Selection) error) error {
	return s.fanout.Send(ctx, fanout.Group(s.node, room), size, func(ctx context.Context, to hooks.Selection) error { return send(ctx, to) })
}

func (s roomSender) Shout(ctx context.Context, to talk.Selection, room string, text []byte) error {
	return hooks.Of(s.node).ShoutTo(ctx, to, room, text)
}

func (s roomSender) Members(room string, to talk.Selection) []zyre.Peer {
	return lifecycle.SelectedMembers(s.node, room, to)
}

// awaitListeners delays input until the newest roster has arrived. Piped input also waits for the first
// members of the room, and for their history. The fanout serves those that connect later.
func (c *Session) awaitListeners(ctx context.Context, room string) error {
	c.opt.AwaitRoster(ctx, c.node)
	if !c.isPiped {
		return ctx.Err()
	}
	audience := lookup.InGroup(room)
	isHere := func() bool { return len(c.node.PeersByGroup(room)) > 0 }
	w := &lookup.Wait{Node: c.node, Time: c.opt.Wait, Scope: waitrule.All, IsHere: isHere, Notice: lookup.NoticeOn(c.opt.Stderr)}
	w.Audience = lookup.WithoutSilent(c.node, audience) // The input may be for connected peers outside this room.
	if err := errors.Join(w.RunFirst(ctx), ctx.Err()); err != nil {
		return err
	}
	if !isHere() {
		c.named.missingSince = waitrule.StartOf(c.node)
	}
	w.Audience = audience
	c.fanout.Expect(w, func() string { return lookup.UnreachableMembers(c.node, room) })
	return c.awaitHistory(ctx)
}

// awaitHistory waits for the history that is being fetched, for at most Options.Wait.
func (c *Session) awaitHistory(ctx context.Context) error {
	limit := time.Now().Add(c.opt.Wait)
	return pollWhile(ctx, pollInterval, func() bool { return c.talk.IsFetchingHistory() && time.Now().Before(limit) })
}

// afterDiscovery runs a command that reads the history, once late members can no longer add to it.
func (c *Session) afterDiscovery(ctx context.Context, command func()) {
	if !c.fanout.IsExpecting() || c.talk.History() != talk.Shared {
		command()
		return
	}
	c.afterWait(command, func() error {
		if err := pollWhile(ctx, pollInterval, c.fanout.IsExpecting); err != nil {
			return err
		}
		return c.awaitHistory(ctx)
	})
}

// namedPeople is the state of a script's waits for the people that it names. It is used only while input is paused.
type namedPeople struct {
	// missingSince is when the first unsuccessful wait began. Later waits count from there, so that absent people
	// do not add up.
	missingSince time.Time
	offline      map[string]bool // the names of the contacts for whom messages were queued
}

// withPeople runs a command that addresses people by name. A script first waits for unknown names, as
// "zyre whisper" does. Messages for offline contacts are queued, so those are awaited when the input has ended.
func (c *Session) withPeople(ctx context.Context, names []string, command func()) {
	if !c.isPiped {
		command()
		return
	}
	c.afterWait(command, func() error {
		for _, name := range names {
			switch isKnown, isOnline := c.seat.Presence(name); {
			case !isKnown:
				since := cmp.Or(c.named.missingSince, time.Now())
				if !c.awaitPerson(ctx, name, since) {
					c.named.missingSince = since
					continue
				}
				c.awaitNamesakes(ctx, name, time.Now())
			case isOnline && c.fanout.IsExpecting():
				c.awaitNamesakes(ctx, name, waitrule.StartOf(c.node))
			case !isOnline && len(c.named.offline) < maxAwaitedContacts:
				c.named.offline[name] = true
			}
		}
		return ctx.Err()
	})
}

// awaitPerson waits for somebody to be online, and reports whether they are. Options.Wait counts from since.
func (c *Session) awaitPerson(ctx context.Context, name string, since time.Time) bool {
	w := lookup.Wait{Node: c.node, Time: c.opt.Wait, Scope: waitrule.One, Audience: lookup.Called(c.node, name), Since: since, Notice: lookup.NoticeOn(c.opt.Stderr)}
	w.IsHere = func() bool {
		_, isOnline := c.seat.Presence(name)
		return isOnline
	}
	if pollWhile(ctx, personInterval, func() bool { return !w.IsOver() }) != nil {
		return false
	}
	// The wait may have ended because the node has connected, and the chat lists it a moment later.
	isUnlisted := func() bool {
		_, err := lookup.FindReaders(c.node, name)
		return err == nil && !w.IsHere()
	}
	brief, cancel := context.WithTimeout(ctx, waitrule.QuietTime)
	defer cancel()
	return pollWhile(brief, personInterval, isUnlisted) == nil && w.IsHere()
}

// awaitNamesakes waits for other nodes that claim an unauthenticated name, and would make it ambiguous.
func (c *Session) awaitNamesakes(ctx context.Context, name string, since time.Time) {
	w := lookup.Wait{Node: c.node, Time: c.opt.Wait, Scope: lookup.ScopeOf(c.node, name), Audience: lookup.Called(c.node, name), Since: since}
	if w.Scope == waitrule.Named && !w.IsOver() && w.Run(ctx) == nil {
		_ = clock.Sleep(ctx, personInterval) // for the chat to list them; the caller checks ctx
	}
}

// serveLate waits for the members and contacts that may still connect, when the input has ended. The end of ctx
// is not an error in itself.
func (c *Session) serveLate(ctx context.Context) (err error) {
	began := waitrule.StartOf(c.node)
	forContacts, skipContacts := context.WithDeadline(ctx, began.Add(maxContactWait))
	defer skipContacts()
	waiting, done := context.WithCancel(context.WithoutCancel(ctx))
	c.running.Go(func() {
		defer done()
		err = c.fanout.Finish(ctx)
		for name := range c.named.offline {
			c.awaitPerson(forContacts, name, began)
		}
	})
	for waiting.Err() == nil {
		if len(c.undelivered) == 0 && c.jobs == 0 {
			skipContacts()
		}
		c.step(waiting, nil)
	}
	return err
}

// afterWait pauses input during wait, and then runs command.
func (c *Session) afterWait(command func(), wait func() error) {
	c.beforeNextLine(wait, func(err error) {
		if err != nil {
			c.notSent("Interrupted while waiting for peers.")
			return
		}
		command()
	})
}

// firstName returns the name that the arguments of a command start with, or none if they are incomplete.
func firstName(arguments string) []string {
	name, _, err := nameAndRest("", "", arguments)
	if err != nil {
		return nil
	}
	return []string{name}
}

// pollWhile waits until condition returns false. The error is ctx.Err().
func pollWhile(ctx context.Context, interval time.Duration, condition func() bool) (err error) {
	for err == nil && condition() {
		err = clock.Sleep(ctx, interval)
	}
	return err
}
