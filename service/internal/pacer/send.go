package pacer

import (
	"bytes"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// A sender keeps at most this many messages to one peer unfinished, of this size together. A
// larger message is sent alone.
const (
	maxOpen      = 64
	maxOpenBytes = 56 << 20
)

// State is the progress of a Transfer.
type State uint8

// The states of a Transfer.
const (
	Sending State = iota
	Over          // everything was sent, or is no longer needed
	Gone          // the peer has exited
)

// A Transfer holds the messages of one call that are sent in order.
type Transfer struct {
	Ref any // for the driver's use

	peer     *peer
	messages [][]byte
	state    State
	queued   bool
	probeEnd mono.Time // when it stops waiting for the answer to a probe
	number   int64     // number of the first message, if it is sent in pieces
	offset   int       // bytes of it that are sent
}

// State returns the progress of the transfer.
func (t *Transfer) State() State { return t.state }

// Unsent returns the messages that Next has not returned completely. Only their first line and
// their length are intact.
func (t *Transfer) Unsent() [][]byte { return t.messages }

// Send begins a transfer of at least one message, and owns the messages from now on. The driver
// calls Next immediately, and then until the state changes, or it calls Cancel.
func (e *Pacer) Send(to zre.ID, messages [][]byte) *Transfer {
	return &Transfer{peer: e.peers[to], messages: messages}
}

// Admit reports whether size bytes may be sent immediately, without the cost of a Transfer. If so,
// it counts them.
func (e *Pacer) Admit(now mono.Time, to zre.ID, size int) bool {
	p := e.peers[to]
	if p == nil || p.support != acceptsPieces {
		return size <= firstWindow
	}
	w := &p.window
	w.noticePause(now)
	if size > p.spare || w.unmarked+size >= w.piece() || now >= w.rebaseAt {
		return false
	}
	p.spare -= size
	w.add(now, size)
	return true
}

// Next returns the whispers to send now, which are valid until the next call. If there are
// none, the driver waits until Effects.Wake has the transfer, or until again.
func (e *Pacer) Next(now mono.Time, t *Transfer) (whispers [][]byte, again mono.Time) {
	p := t.peer
	switch {
	case t.state != Sending:
		return nil, now
	case p != nil && p.support == acceptsPieces:
		return e.pace(now, t)
	case p != nil && e.awaitsProbe(now, t):
		t.enqueue()
		return nil, p.probeEnd.Min(t.probeEnd)
	}
	whispers = t.messages
	t.messages = nil
	t.dequeue()
	t.state = Over
	return whispers, now
}

// CountWhole returns how many of the whispers from Next are whole messages of the transfer.
func CountWhole(whispers [][]byte) (count int) {
	for _, w := range whispers {
		if verb, _ := peek(w); string(verb) != "MARK" && string(verb) != "SOME" {
			count++
		}
	}
	return count
}

// awaitsProbe reports whether a large request must wait until its peer reports whether it accepts
// chunked messages.
func (e *Pacer) awaitsProbe(now mono.Time, t *Transfer) bool {
	p := t.peer
	first := t.messages[0]
	if _, request := subject(first); !request || len(first) <= firstWindow {
		return false
	}
	if p.support == wholeOnly {
		return false
	}
	call, _ := wire.Parse(engine.Magic, first) // The engine has made it.
	if p.support != probed {
		e.probe(now, p, call.Word(1))
	}
	if !t.queued {
		wait := time.Duration(len(first)) * probeTimePerByte
		if ms, ok := call.Number("timeout"); ok {
			wait = min(wait, time.Duration(ms)*time.Millisecond/4)
		}
		t.probeEnd = now.Add(wait)
	}
	return now < p.probeEnd.Min(t.probeEnd)
}

// pace is Next for a peer that accepts pieces.
func (e *Pacer) pace(now mono.Time, t *Transfer) (whispers [][]byte, again mono.Time) {
	p := t.peer
	w := &p.window
	w.noticePause(now)
	if !t.takeTurn(now) {
		if len(w.marks) > 0 && now.Sub(w.active) >= repeatInterval {
			w.active = now
			e.reply(p, control("MARK", w.serial))
		}
		if p.first() == t && w.hasRoom(now) {
			return nil, w.due
		}
		e.wakeNext(now, p)
		return nil, now.Add(repeatInterval)
	}
	if mark := w.measure(now); mark != nil {
		whispers = append(whispers, mark)
	}
	if t.offset > 0 || len(t.messages[0]) > w.piece() {
		whispers = append(whispers, e.cut(now, t))
	} else {
		whispers = t.appendWhole(now, whispers)
	}
	t.dequeue()
	if len(t.messages) == 0 {
		t.state = Over
	} else {
		t.enqueue()
	}
	e.wakeNext(now, p)
	return whispers, now
}

// takeTurn reports whether a transfer may send now. Short transfers share one turn after
// each of the others, so that a stream of short parts is not held to one part a turn.
func (t *Transfer) takeTurn(now mono.Time) bool {
	p := t.peer
	size := 0
	for _, m := range t.messages {
		size += len(m)
	}
	if !t.queued && size <= min(p.spare, p.window.piece()) {
		p.spare -= size
		return true
	}
	t.enqueue()
	if !p.window.hasRoom(now) || now < p.window.due || p.first() != t {
		return false
	}
	p.spare = p.window.piece()
	return true
}

// first returns the transfer whose turn it is, or nil.
func (p *peer) first() *Transfer {
	for _, t := range p.queue {
		size := len(t.messages[0])
		isWithinLimits := p.open < maxOpen && p.openBytes+int64(size) <= maxOpenBytes
		fits := p.open == 0 || isWithinLimits
		if t.offset > 0 || fits || size <= p.window.piece() {
			return t
		}
	}
	return nil
}

func (e *Pacer) wakeNext(now mono.Time, p *peer) {
	if t := p.first(); t != nil && p.window.hasRoom(now) {
		e.fx.Wake = append(e.fx.Wake, t)
	}
}

// appendWhole appends the messages that fit into one turn, and a MARK if one is due.
func (t *Transfer) appendWhole(now mono.Time, whispers [][]byte) [][]byte {
	w := &t.peer.window
	size := 0
	count := 0
	for limit := w.piece(); count < len(t.messages) && size+len(t.messages[count]) <= limit; count++ {
		size += len(t.messages[count])
	}
	if whispers == nil {
		whispers = slices.Clip(t.messages[:count])
	} else {
		whispers = append(whispers, t.messages[:count]...)
	}
	t.messages = t.messages[count:]
	w.add(now, size)
	if w.unmarked >= w.piece() {
		waiting := max(len(t.peer.queue)-1, 0)
		whispers = append(whispers, control("MARK", w.mark(now), int64(waiting)))
	}
	return whispers
}

// cut returns the next piece of the first message.
func (e *Pacer) cut(now mono.Time, t *Transfer) (piece []byte) {
	p := t.peer
	message := t.messages[0]
	rest := len(message) - t.offset
	size := p.window.piece()
	if rest <= size+size/4 {
		size = rest
	}
	if t.offset == 0 {
		e.numbers++
		t.number = e.numbers
		p.open++
		p.openBytes += int64(len(message))
	}
	p.window.add(now, size)
	head := control("SOME", p.window.mark(now), t.number, int64(t.offset), int64(len(message)))
	if t.offset == 0 {
		piece = slices.Concat(head, message[:size])
	} else {
		// The head overwrites bytes that are sent already, which saves a copy of the piece.
		piece = message[t.offset-len(head) : t.offset+size]
		copy(piece, head)
	}
	t.offset += size
	if size == rest {
		t.closeMessage()
		t.messages = t.messages[1:]
	}
	return piece
}

func (t *Transfer) closeMessage() {
	t.peer.open--
	t.peer.openBytes -= int64(len(t.messages[0]))
	t.offset = 0
}

func (t *Transfer) enqueue() {
	if !t.queued {
		t.queued = true
		t.peer.queue = append(t.peer.queue, t)
	}
}

func (t *Transfer) dequeue() {
	if t.queued {
		t.queued = false
		i := slices.Index(t.peer.queue, t)
		t.peer.queue = slices.Delete(t.peer.queue, i, i+1)
	}
}

// Cancel aborts a transfer, even one whose last whispers could not be sent. The peer drops the part
// that it received of an unfinished message.
func (e *Pacer) Cancel(now mono.Time, t *Transfer) {
	if t.peer == nil || t.state == Gone {
		return
	}
	if t.number != 0 {
		e.reply(t.peer, control("DROP", t.number))
	}
	if t.offset > 0 {
		t.closeMessage()
	}
	t.dequeue()
	t.state = Over
	e.wakeNext(now, t.peer)
}

// abortRefused aborts the transfer of the request or the answer that a message refuses.
func (e *Pacer) abortRefused(now mono.Time, p *peer, refusal []byte, request bool) {
	refused, _ := subject(refusal)
	for _, t := range p.queue {
		if id, isRequest := subject(t.messages[0]); isRequest == request && bytes.Equal(id, refused) {
			e.Cancel(now, t)
			e.fx.Wake = append(e.fx.Wake, t)
			return
		}
	}
}
