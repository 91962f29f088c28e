package talk

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zyre"
)

// Kind is the kind of an Event.
type Kind int

// The kinds of events, and the fields that they set.
const (
	Said          Kind = iota // Message is new, and may be this seat's own. A whisper may have been delayed.
	Changed                   // Message has a new State or, if Options.Embedded, a new Unreplicated; or its author has confirmed it.
	Merged                    // Room has gained earlier messages, or their order or marks have changed: read it again.
	PeopleChanged             // The result of Rooms, People, Self or IsUnsaved has changed.
	Deleted                   // Message was deleted. Its Text is omitted.

	// Only the watchers from Watch get these.
	Behind    // The watcher was too slow, and events were dropped: read everything again.
	Dismissed // The guest has lost their seat.

	// Only the host's watchers get these.
	Read           // The host has read messages of Room.
	EarlierChanged // An earlier history may have lost messages or unread marks: read everything again.

	// Only the watcher from Events gets these.
	Recalled // Messages of Room, oldest first, are history that was loaded or fetched.
	Notice   // Text is one or more sentences for the user. It may contain text from peers.
	Taken    // The person in Who has fetched the attachment of the host's Message.
	OfNode   // Node is an event of the node about Who. If it has plain text, Said follows.
)

// An Event is a message, notice or state change for a seat's user interface.
type Event struct {
	Kind     Kind
	Room     string
	Message  Message
	Messages []Message
	Text     string
	Who      Who
	Node     *zyre.Event
	ToInbox  bool // for Taken: their inbox has fetched it
	Asked    bool // for Taken: the person has asked for it

	IsRoutine bool // for Notice: it is frequent, and requires no action
}

// maxQueued is the capacity of a Watcher. When it is reached, the host's watcher applies backpressure, and
// a guest's watcher drops its events and reports Behind.
const maxQueued = 1024

// maxQueuedBytes is like maxQueued for the frames in OfNode events, whose size peers choose.
const maxQueuedBytes = 16 << 20

// A signal wakes one goroutine. Signals that are raised before it wakes are coalesced.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() { clock.Wake(s) }

// wait waits for the signal, and returns false if ctx ends.
func (s signal) wait(ctx context.Context) bool {
	select {
	case <-s:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// A Watcher queues the events of a seat until they are taken.
type Watcher struct {
	ready signal
	lossy bool

	mu     sync.Mutex
	events []Event
	bytes  int          // see maxQueuedBytes
	taken  clock.Signal // broadcast by Take
}

func newWatcher(lossy bool) *Watcher {
	return &Watcher{ready: newSignal(), lossy: lossy}
}

// Ready returns a channel that has a value when Take may have events.
func (w *Watcher) Ready() <-chan struct{} { return w.ready }

// Take removes and returns the queued events. It never blocks.
func (w *Watcher) Take() []Event {
	w.mu.Lock()
	defer w.mu.Unlock()
	events := w.events
	w.events = nil
	w.bytes = 0
	w.taken.Broadcast()
	return events
}

func (w *Watcher) add(ev Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.repeatsLast(ev) {
		return
	}
	if w.lossy && len(w.events) >= maxQueued {
		w.events = []Event{{Kind: Behind}}
	}
	w.events = append(w.events, ev)
	if ev.Node != nil {
		for _, frame := range ev.Node.Frames {
			w.bytes += len(frame)
		}
	}
	w.ready.raise()
}

// repeatsLast reports whether ev only asks for a reload that the last queued event already asks for.
func (w *Watcher) repeatsLast(ev Event) bool {
	asksForReload := ev.Kind == Merged || ev.Kind == PeopleChanged || ev.Kind == Read
	if !asksForReload || len(w.events) == 0 {
		return false
	}
	last := w.events[len(w.events)-1]
	return last.Kind == ev.Kind && last.Room == ev.Room
}

// isFull reports whether the queue has reached a limit. The caller must hold mu.
func (w *Watcher) isFull() bool { return len(w.events) >= maxQueued || w.bytes >= maxQueuedBytes }

// awaitCapacity waits until the queue is not full. It returns false if ctx ends first.
func (w *Watcher) awaitCapacity(ctx context.Context) bool {
	for ctx.Err() == nil {
		w.mu.Lock()
		hasCapacity := !w.isFull()
		taken := w.taken.Next()
		w.mu.Unlock()
		if hasCapacity {
			return true
		}
		select {
		case <-taken:
		case <-ctx.Done():
		}
	}
	return false
}

// Events returns the host's events since the chat started. None is dropped: while the queue is full, the
// chat stops receiving from the mesh. Sending is not affected.
func (c *Chat) Events() *Watcher { return c.events }

// The following methods must be called with mu held.

func (c *Chat) emitToHost(ev Event) { c.events.add(ev) }

// emit sends an event to all seats.
func (c *Chat) emit(ev Event) {
	if ev.Kind == PeopleChanged {
		c.areSeatsIndexed = false
	}
	c.host.emit(ev)
	for _, guest := range c.guests {
		guest.emit(ev)
	}
}

func (s *Seat) emit(ev Event) {
	for _, w := range s.watchers {
		w.add(ev)
	}
}

// emitMessage sends an event about an entry to the seats that may see it.
func (c *Chat) emitMessage(kind Kind, e *entry) {
	emitTo := func(s *Seat) {
		// Only the author of a whisper sees its state change.
		isNews := kind != Changed || e.Room != Whispers || s.wrote(e)
		if len(s.watchers) > 0 && s.sees(e) && isNews {
			m := s.view(e)
			if kind == Deleted {
				m.Text = ""
			}
			s.emit(Event{Kind: kind, Room: e.Room, Message: m})
		}
	}
	if kind == Changed && e.With != nil {
		e = cmp.Or(c.room(Whispers).Get(e.FirstID), e) // the copy that the author sees
	}
	emitTo(c.host)
	for _, guest := range c.guests {
		emitTo(guest)
	}
}

// emitRecalled sends entries to the host as history, except for any that the room has dropped.
func (c *Chat) emitRecalled(room string, entries []*entry) {
	r := c.room(room)
	var kept []*entry
	for _, e := range entries {
		if e.With != nil {
			kept = append(kept, e)
		} else if shown := r.Shown(e.ShownID()); shown != nil {
			kept = append(kept, shown)
		}
	}
	slices.SortFunc(kept, (*entry).Compare)
	if messages := c.host.newest(slices.Compact(kept), -1, nil); len(messages) > 0 {
		c.emitToHost(Event{Kind: Recalled, Room: room, Messages: messages})
	}
}

func (c *Chat) notice(format string, args ...any) {
	c.emitToHost(Event{Kind: Notice, Text: fmt.Sprintf(format, args...)})
}

// maxTopics limits the notices of one kind that noticeOnce emits in one run, because peers influence the
// topics. Each kind has its own limit, so that a peer cannot suppress the others.
const maxTopics = 256

// noticeOnce is like notice, but emits at most one notice per format and topic.
func (c *Chat) noticeOnce(topic, format string, args ...any) {
	if topics := c.noticed[format]; len(topics) < maxTopics && !slices.Contains(topics, topic) {
		c.noticed[format] = append(topics, topic)
		c.notice(format, args...)
	}
}
