package talk

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/zyre"
)

// Kind is the kind of an Event.
type Kind int

// The kinds of events, and the fields that they set.
const (
	Said          Kind = iota // Message has just been said, by this seat too. A whisper may have waited.
	Changed                   // Message has another State, or has proved its author.
	Merged                    // Room has gained earlier messages, or their order has changed: read it again.
	PeopleChanged             // The result of Rooms, People or Self has changed.

	// Only guests get these.
	Behind    // The watcher was too slow, and events were dropped: read everything again.
	Dismissed // The guest has lost their seat.

	// Only the host gets these.
	Recalled // Messages of Room, oldest first, are from before: stored here, or fetched from others.
	Notice   // Text tells the user something, in whole sentences. It may contain text of peers.
	Taken    // The person in Who has fetched the attachment of the host's Message.
	OfNode   // Node is an event of the node about Who. If it has plain text, Said follows.
)

// An Event is something that a seat should show.
type Event struct {
	Kind     Kind
	Room     string
	Message  Message
	Messages []Message
	Text     string
	Who      Who
	Node     *zyre.Event
}

// maxQueued is the number of waiting events at which the host holds up the chat, and at which a guest
// is Behind.
const maxQueued = 1024

// A signal wakes one goroutine. Signals that nobody has taken count as one.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// wait waits for the signal, and returns false if ctx ends.
func (s signal) wait(ctx context.Context) bool {
	select {
	case <-s:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// A Watcher holds the events of a seat until they are taken.
type Watcher struct {
	ready signal
	lossy bool

	mu     sync.Mutex
	events []Event
	taken  chan struct{} // closed and replaced by Take
}

func newWatcher(lossy bool) *Watcher {
	return &Watcher{ready: newSignal(), lossy: lossy, taken: make(chan struct{})}
}

// Ready returns a channel that has a value when Take may have events.
func (w *Watcher) Ready() <-chan struct{} { return w.ready }

// Take returns the events that wait, and never blocks.
func (w *Watcher) Take() []Event {
	w.mu.Lock()
	defer w.mu.Unlock()
	events := w.events
	w.events = nil
	close(w.taken)
	w.taken = make(chan struct{})
	return events
}

func (w *Watcher) add(ev Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := len(w.events); n > 0 && (ev.Kind == Merged || ev.Kind == PeopleChanged) {
		if last := w.events[n-1]; last.Kind == ev.Kind && last.Room == ev.Room {
			return
		}
	}
	if w.lossy && len(w.events) >= maxQueued {
		w.events = []Event{{Kind: Behind}}
	}
	w.events = append(w.events, ev)
	w.ready.raise()
}

// awaitCapacity waits while too many events wait. It returns false if ctx ends.
func (w *Watcher) awaitCapacity(ctx context.Context) bool {
	for ctx.Err() == nil {
		w.mu.Lock()
		hasRoom := len(w.events) < maxQueued
		taken := w.taken
		w.mu.Unlock()
		if hasRoom {
			return true
		}
		select {
		case <-taken:
		case <-ctx.Done():
		}
	}
	return false
}

// Events returns the events of the host, from the start of the chat. None is dropped: while they are not
// taken, the chat stops receiving. Sending never waits for that.
func (c *Chat) Events() *Watcher { return c.events }

// The following methods must be called with mu held.

func (c *Chat) emitToHost(ev Event) { c.events.add(ev) }

// emit gives an event to all seats.
func (c *Chat) emit(ev Event) {
	c.emitToHost(ev)
	for _, guest := range c.guests {
		guest.emit(ev)
	}
}

func (s *Seat) emit(ev Event) {
	for _, w := range s.watchers {
		w.add(ev)
	}
}

// emitMessage gives an entry to the seats that may see it.
func (c *Chat) emitMessage(kind Kind, e *entry) {
	tell := func(s *Seat) {
		isNews := kind == Said || e.Room != Whispers || s.wrote(e) // only its writer sees the state of a whisper
		if len(s.watchers) > 0 && s.sees(e) && isNews {
			s.emit(Event{Kind: kind, Room: e.Room, Message: s.view(e)})
		}
	}
	tell(c.host)
	for _, guest := range c.guests {
		tell(guest)
	}
}

// emitRecalled gives the host those of the entries that a room still has.
func (c *Chat) emitRecalled(room string, entries []*entry) {
	r := c.room(room)
	var kept []*entry
	for _, e := range entries {
		if shown := r.shown(e.shownID()); shown != nil {
			kept = append(kept, shown)
		}
	}
	slices.SortFunc(kept, (*entry).compare)
	if messages := c.host.newest(slices.Compact(kept), -1, nil); len(messages) > 0 {
		c.emitToHost(Event{Kind: Recalled, Room: room, Messages: messages})
	}
}

func (c *Chat) notice(format string, args ...any) {
	c.emitToHost(Event{Kind: Notice, Text: fmt.Sprintf(format, args...)})
}

// maxTopics bounds the notices of noticeOnce in one run.
const maxTopics = 256

// noticeOnce is like notice, unless there was one with that topic.
func (c *Chat) noticeOnce(topic, format string, args ...any) {
	if !c.noticed[topic] && len(c.noticed) < maxTopics {
		c.noticed[topic] = true
		c.notice(format, args...)
	}
}
