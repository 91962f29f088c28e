package chat

import (
	"context"
	"iter"
	"log/slog"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// Kind is the kind of an Event. Ignore kinds that you do not know, because later releases may add some.
type Kind string

// The kinds of events.
const (
	// Said reports a new Message, including the user's own, and private ones that have waited for this chat.
	Said Kind = "said"
	// Synced reports a new Message that has arrived as the history of a room. It may be 30 days old, or more in
	// an idle room, and may belong before other messages: History has the order.
	Synced Kind = "synced"
	// Changed reports a change of Message.Delivery, Message.Unreceived or Message.Relayed.
	Changed Kind = "changed"
	// Deleted reports that Message was deleted. Its Text and File are omitted.
	Deleted Kind = "deleted"
	// Presence reports that Person has come online, gone offline or changed their name.
	Presence Kind = "presence"
	// Missed reports that the loop has fallen behind, and events were dropped. Recover with Conversations,
	// History and People.
	Missed Kind = "missed"
)

// An Event is a change in a chat.
type Event struct {
	Kind    Kind
	Message Message // zero for Presence and Missed
	Person  Person  // only for Presence
}

// Events returns an iterator over the chat's events. A loop begins with the first event since Start that no
// other loop has received, so nothing is lost between Start and the first loop, or between one loop and the
// next. Concurrent loops each receive every event from then on. Messages of earlier runs are not events: read
// them with [Conversation.History].
//
// The chat never waits for a loop. It buffers 4096 events, and a loop that falls further behind receives a
// Missed event.
//
// The iterator stops after it has yielded an error, which is that of ctx, or matches zyre.ErrClosed once the
// chat has stopped and all its events were received. A chat also stops if it finds that a running chat has a
// copy of its Dir, and then has a new identity after the next Start.
func (c *Chat) Events(ctx context.Context) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		if err := goroutine.CheckReentry(c.core.Node()); err != nil {
			yield(Event{}, err)
			return
		}
		position := c.events.firstUnread()
		for {
			ev, err := c.events.next(ctx, &position)
			if !yield(ev, err) || err != nil {
				return
			}
		}
	}
}

// relay moves the events of package talk to the log, until ctx ends or a clone is found. It never waits for
// the program, because talk stops receiving while its own queue is full.
func (c *Chat) relay(ctx context.Context) {
	var people []Person
	online := c.online()
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.core.Cloned():
			return
		case <-c.core.Events().Ready():
		}
		events := c.core.Events().Take()
		// Presence comes first, so that a person is reported before their first message.
		if slices.ContainsFunc(events, func(ev talk.Event) bool { return ev.Kind == talk.PeopleChanged }) {
			now := c.People()
			c.events.add(presenceChanges(people, now))
			people = now
			online = c.online()
		}
		c.events.add(c.translate(events, online))
	}
}

// presenceChanges returns the events that lead from one result of People to the next.
func presenceChanges(before, now []Person) (events []Event) {
	previous := map[string]Person{}
	for _, p := range before {
		previous[p.ID] = p
	}
	for _, p := range now {
		old, wasListed := previous[p.ID]
		delete(previous, p.ID)
		hasOtherName := old.Name != p.Name || old.Member != p.Member
		isRenamed := wasListed && hasOtherName
		if old.Online != p.Online || isRenamed {
			events = append(events, Event{Kind: Presence, Person: p})
		}
	}
	for _, p := range before {
		if _, isGone := previous[p.ID]; isGone && p.Online {
			p.Online = false
			events = append(events, Event{Kind: Presence, Person: p})
		}
	}
	return events
}

// translate returns the events about messages, and logs notices.
func (c *Chat) translate(in []talk.Event, online map[talk.Address]bool) (out []Event) {
	add := func(kind Kind, m talk.Message) { out = append(out, Event{Kind: kind, Message: c.messageOf(m, online)}) }
	for _, ev := range in {
		switch ev.Kind {
		case talk.Said:
			add(Said, ev.Message)
		case talk.Changed:
			// Every private message starts as Waiting, which covers several states of package talk.
			if isStillWaiting := deliveryOf(ev.Message.State) == Waiting && ev.Message.Reason == ""; !isStillWaiting {
				add(Changed, ev.Message)
			}
		case talk.Deleted:
			ev.Message.File = talk.File{}
			add(Deleted, ev.Message)
		case talk.Recalled:
			for _, m := range ev.Messages {
				add(Synced, m)
			}
		case talk.Notice:
			level := slog.LevelWarn
			if ev.IsRoutine {
				level = slog.LevelInfo
			}
			c.core.Node().Logger().Log(context.Background(), level, "chat notice", "text", ev.Text)
		}
	}
	return out
}
