// Package pacer sends the large messages of services in pieces, with a window that adapts to the
// link to each peer. This keeps connection queues short, so small messages can overtake large
// ones. It has no clock, socket, goroutine or lock. Package service drives it, between its engine
// and the node. docs/protocols/services.md has the messages and rules.
//
// A sender schedules its messages as follows:
//
//   - Every PART, and every other message over 2 KiB, counts against one window per peer.
//   - Calls are served round-robin, in pieces of 2 KiB to 4 MiB. A message that fits in one turn is
//     sent whole.
//   - Throughput is measured from the clocks in SEEN, and the round-trip time with a MARK on an
//     idle link.
//   - The window holds one round trip of data, plus a short queue: 20 ms, an eighth of the round
//     trip, and up to 16 KiB.
package pacer

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// Line is the CALL header field with which a caller announces that it accepts pieces.
	Line = "zsv-pieces"
	// Small is the size in bytes up to which a request or a whole answer needs no Transfer.
	Small = 2 << 10
	// recentTime is how long after its last call a peer is expected to make another one.
	recentTime = time.Minute
	// ProbeStart begins the message of every probe.
	ProbeStart = engine.Magic + " CALL " + probePrefix

	announcement = Line + ": 1\n"
	// probePrefix begins the id of a CALL that only asks whether a peer accepts pieces.
	probePrefix = naming.ProbeID
	// A third-party peer may ignore a probe, so a request waits for at most probeTimeout, and for at
	// most probeTimePerByte per byte: a shorter request does less harm if it is sent in one piece.
	probeTimeout     = 3 * time.Second
	probeTimePerByte = 20 * time.Microsecond
	// overtakeTime is how long before the reply to an announcement a response may arrive.
	overtakeTime = 100 * time.Millisecond
)

// A Pacer has the windows and the unfinished messages of one node. It is not safe for concurrent
// use.
type Pacer struct {
	run        uint64
	maxMessage int64 // bytes of a message in pieces, with its head
	peers      map[zre.ID]*peer
	numbers    int64            // counts messages and probes
	held       fairshare.Ledger // bytes of memory for unfinished messages
	fx         Effects
}

// Effects lists the actions that the driver must perform after calling the Pacer.
type Effects struct {
	Replies  []engine.Message // short messages, sent without waiting
	Wake     []*Transfer      // call Next again
	Failures []engine.Message // for the engine, as if Peer had sent them
	Synced   bool             // call Unsynced again
}

// support records whether a peer accepts chunked messages.
type support uint8

const (
	unknown   support = iota
	announced         // a CALL has told the peer that this node accepts them
	probed            // large requests wait for its answer
	wholeOnly
	acceptsPieces
)

type peer struct {
	id         zre.ID
	owner      fairshare.Owner
	support    support
	probeEnd   mono.Time
	progressAt mono.Time // when a piece last arrived, or the window let a waiting message advance

	called       mono.Time // when its last CALL arrived; zero if none has
	calledOther  mono.Time // the same without the calls between the members of a map
	isOnlyMember bool      // Sync has found no recent calls but those
	syncing      bool      // it has not answered the probe of Sync

	window    window
	queue     []*Transfer // wait for their turn; each has a goroutine of the driver
	spare     int         // bytes that may bypass the queue before the next turn
	open      int         // messages of which some pieces are sent
	openBytes int64       // their full size

	partials map[int64]*partial // by the number of the message
	held     int64              // bytes of memory for them
}

// New returns a Pacer that accepts bodies of up to maxBody bytes. run is drawn at random.
func New(run uint64, maxBody int) *Pacer {
	e := &Pacer{run: run, peers: map[zre.ID]*peer{}}
	e.Limit(maxBody)
	return e
}

// Limit sets the size in bytes of the largest body that the Pacer accepts.
func (e *Pacer) Limit(maxBody int) { e.maxMessage = min(int64(maxBody), 1<<50) + wire.MaxHead }

// Effects returns the actions accumulated since its last call.
func (e *Pacer) Effects() Effects {
	fx := e.fx
	e.fx = Effects{}
	return fx
}

// HasEffects reports whether Effects would return any action.
func (e *Pacer) HasEffects() bool {
	return len(e.fx.Replies)+len(e.fx.Wake)+len(e.fx.Failures) > 0 || e.fx.Synced
}

// Entered adds a peer. The peers of one owner share one part of the memory.
func (e *Pacer) Entered(id zre.ID, owner fairshare.Owner) {
	e.Exited(id)
	e.peers[id] = &peer{id: id, owner: owner, window: window{size: firstWindow}}
}

// Exited forgets a peer, and ends its transfers with the state Gone.
func (e *Pacer) Exited(id zre.ID) {
	p := e.peers[id]
	if p == nil {
		return
	}
	for _, t := range p.queue {
		t.state = Gone
	}
	e.fx.Wake = append(e.fx.Wake, p.queue...)
	e.fx.Synced = e.fx.Synced || p.syncing
	e.held.Add(p.owner, -p.held)
	delete(e.peers, id)
}

// Progress returns when a piece was last sent to or received from a peer, and the latest
// round-trip time. paced is false unless the peer is known to accept pieces.
func (e *Pacer) Progress(id zre.ID) (progressAt mono.Time, rtt time.Duration, paced bool) {
	p := e.peers[id]
	if p == nil {
		return 0, 0, false
	}
	return p.progressAt, p.window.rtt, p.support == acceptsPieces
}

// Announce returns call, with the announcement if it is the first CALL to a peer.
func (e *Pacer) Announce(to zre.ID, call []byte) []byte {
	p := e.peers[to]
	if p == nil || p.support != unknown || len(call) > firstWindow {
		return call
	}
	p.support = announced
	second := bytes.IndexByte(call, '\n') + 1
	return slices.Concat(call[:second], []byte(announcement), call[second:])
}

// probe asks a peer whether it accepts pieces, by a call that is harmless if it does not.
func (e *Pacer) probe(now mono.Time, p *peer, name string) {
	service, _, _ := engine.Split(name)
	e.ping(p, service)
	p.support = probed
	p.probeEnd = now.Add(probeTimeout)
}

// ping sends the call of a probe. A peer that accepts pieces answers it with SEEN 0 0.
func (e *Pacer) ping(p *peer, service string) {
	e.numbers++
	prefix := probePrefix
	if p.syncing { // Once the Mesh has stopped waiting for it, its loss does no harm.
		prefix += naming.UpkeepID
	}
	id := fmt.Sprintf("%s%x-%d", prefix, e.run, e.numbers)
	head := wire.AppendFirst(nil, engine.Magic, "CALL", id, service+".$ping")
	e.replyAbout(p, id, wire.AppendBody(append(head, announcement...), nil))
}

// Sync probes the peers that have called recently. When one has answered, it has read all that
// this node sent before, and its earlier calls have arrived.
func (e *Pacer) Sync(now mono.Time) {
	isRecent := func(at mono.Time) bool { return at != 0 && now.Sub(at) < recentTime }
	for _, p := range e.peers { // in any order
		if p.support == acceptsPieces && isRecent(p.called) {
			p.isOnlyMember = !isRecent(p.calledOther)
			p.syncing = true
			e.ping(p, "sync")
		}
	}
}

// Unsynced returns the peers that Sync has probed, and that have neither answered nor exited. Those that have only
// synchronized maps are included only if withMembers is true.
func (e *Pacer) Unsynced(withMembers bool) (ids []zre.ID) {
	for _, p := range e.peers { // in any order
		if p.syncing && (withMembers || !p.isOnlyMember) {
			ids = append(ids, p.id)
		}
	}
	return ids
}

// MayBeProbed reports whether the Sync of any peer could probe this node.
func (e *Pacer) MayBeProbed() bool {
	for _, p := range e.peers { // in any order
		if p.support != unknown && p.support != wholeOnly {
			return true
		}
	}
	return false
}

// ProbeAnswer returns the message with which a node that accepts pieces answers a probe.
func ProbeAnswer() []byte { return control("SEEN", 0, 0) }

// learn records whether a peer accepts pieces.
func (e *Pacer) learn(p *peer, s support) {
	if p.support != s && p.support != acceptsPieces {
		p.support = s
		e.fx.Wake = append(e.fx.Wake, p.queue...)
	}
}

// reply sends a message of flow control.
func (e *Pacer) reply(p *peer, data []byte) {
	e.fx.Replies = append(e.fx.Replies, engine.Message{Peer: p.id, Data: data, IsUpkeep: true})
}

// replyAbout sends a message of the call with this ID.
func (e *Pacer) replyAbout(p *peer, id string, data []byte) {
	e.fx.Replies = append(e.fx.Replies, engine.NewMessage(p.id, id, data))
}

// control returns the head of a message whose words are numbers.
func control(verb string, numbers ...int64) []byte {
	b := append(make([]byte, 0, 48), engine.Magic+" "...)
	b = append(b, verb...)
	for _, n := range numbers {
		b = strconv.AppendInt(append(b, ' '), n, 10)
	}
	return append(b, "\n\n"...)
}

// peek returns the verb of a message and what follows it, without the cost of parsing. All
// known verbs have four letters.
func peek(data []byte) (verb, rest []byte) {
	const begin = len(engine.Magic) + 1
	const end = begin + 4
	if len(data) <= end || data[end] != ' ' {
		return nil, nil
	}
	return data[begin:end], data[end+1:]
}

// subject returns the id in a message, and whether the message is a request.
func subject(data []byte) (id []byte, request bool) {
	verb, rest := peek(data)
	return rest[:max(0, bytes.IndexAny(rest, " \n"))], string(verb) == "CALL"
}
