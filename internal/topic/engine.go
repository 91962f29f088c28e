package topic

import (
	"bytes"
	"slices"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Engine is the state of one node. S identifies a local subscription. The zero Engine is ready for
// use, but not for concurrent use.
//
// After any input, the driver sends what Outgoing returns, and logs what TakeNotes returns.
type Engine[S comparable] struct {
	local         Tree[S]
	filters       []string // of all subscriptions, sorted, with repetitions
	remote        Tree[*peer]
	routes        routeCache[S]
	peers         []*peer // members of the group, and peers that watch this node; sorted by ID
	awaited       []*peer // members that have been asked for their filters, and have not answered
	unsent        []*peer // peers that may have something to send
	isPublisher   bool    // this node watches the members of the group
	spare         buffers
	notes         []Note
	searchCounter uint64
}

// peer is the engine's state for another node.
type peer struct {
	id       zre.ID
	name     string
	isUnsent bool // is in Engine.unsent

	// The peer as a subscriber.
	isMember   bool
	maxMessage int       // the largest whisper that it accepts
	needsWatch bool      // Watch has yet to be sent
	isAwaited  bool      // is in Engine.awaited; its outbox is unfiltered, and is not sent
	dueAt      mono.Time // when an awaited peer becomes overdue
	isOverdue  bool      // nothing waits for it any longer
	filters    []string  // sorted
	outbox     outbox
	lastSearch uint64 // the search that found it last

	// The peer as a publisher.
	isWatcher bool
	changes   []change // of this node's filters, which it has not been sent yet
}

// A Note is a warning for the log.
type Note struct {
	Peer zre.ID
	Text string // constant, so that repetitions can be suppressed
	Info string
}

// The texts of notes.
const (
	noteMalformed = "ignored a malformed topic message"
	noteTooMany   = "ignored topic filters of a peer that exceeds the subscription limit"
	noteOverdue   = "a member of the topic group has not sent its filters, and may miss messages"
	noteTooLarge  = "dropped a topic message that exceeds the subscriber's Limits.Message"
)

func (e *Engine[S]) note(id zre.ID, text, info string) {
	e.notes = append(e.notes, Note{Peer: id, Text: text, Info: info})
}

// TakeNotes returns the warnings since its last call.
func (e *Engine[S]) TakeNotes() []Note {
	notes := e.notes
	e.notes = nil
	return notes
}

// Receive handles a message that begins with Prefix. For each run of published messages that
// matches local subscriptions, it calls deliver. Unknown kinds of messages are ignored, so that the
// protocol can be extended.
func (e *Engine[S]) Receive(from zre.ID, frames [][]byte, deliver func(*Route[S], Run)) {
	var body []byte
	if len(frames) > 1 {
		body = frames[1]
	}
	switch string(frames[0]) {
	case Watch:
		e.watched(from)
	case Filters:
		e.filtersChanged(from, body)
	case Pub:
		if err := e.published(body, deliver); err != nil {
			e.note(from, noteMalformed, err.Error())
		}
	}
}

// Exited forgets a peer, including the messages that have not been sent to it.
func (e *Engine[S]) Exited(id zre.ID) {
	i, found := e.findPeer(id)
	if !found {
		return
	}
	p := e.peers[i]
	e.peers = slices.Delete(e.peers, i, i+1)
	e.awaited = without(e.awaited, p)
	e.unsent = without(e.unsent, p)
	for _, filter := range p.filters {
		e.remote.Remove(filter, p)
	}
	e.routes.clear()
}

func (e *Engine[S]) findPeer(id zre.ID) (index int, found bool) {
	return slices.BinarySearchFunc(e.peers, id, func(p *peer, id zre.ID) int {
		return bytes.Compare(p.id[:], id[:])
	})
}

// peer returns the state of a peer, which it creates on first use.
func (e *Engine[S]) peer(id zre.ID) *peer {
	i, found := e.findPeer(id)
	if !found {
		e.peers = slices.Insert(e.peers, i, &peer{id: id, dueAt: mono.Never})
	}
	return e.peers[i]
}

func without(peers []*peer, p *peer) []*peer {
	return slices.DeleteFunc(peers, func(other *peer) bool { return other == p })
}
