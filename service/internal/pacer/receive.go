package pacer

import (
	"bytes"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// The memory for unfinished messages of one peer, and of all peers, is bounded by these
	// bytes, or by one message if that may be larger. The peers of one owner get a share of the total.
	maxPeerHeld = 64 << 20
	maxHeld     = 256 << 20
	// maxPartials limits the unfinished messages of one peer. It is above maxOpen, because a
	// new message can overtake a DROP.
	maxPartials = 4 * maxOpen
	// growth is how many bytes of memory a peer can occupy with each byte that it has sent.
	growth = 8
	// staleTimeout is the idle time after which a partial message may be evicted.
	staleTimeout = time.Minute
	// maxID limits the id in a refusal, in bytes.
	maxID = 64
)

// A refusal is about a request of this node, or about an answer.
const (
	ofRequest = true
	ofAnswer  = false
)

// A partial is a message that has been partly received.
type partial struct {
	data       []byte
	total      int64
	progressAt mono.Time
}

// Receive handles a whisper that begins with engine.Magic. It returns the message for the
// engine, or nil if there is none.
func (e *Pacer) Receive(now mono.Time, from zre.ID, data []byte) []byte {
	p := e.peers[from]
	if p == nil {
		return data
	}
	verb, rest := peek(data)
	isProbe := bytes.HasPrefix(rest, []byte(probePrefix))
	switch string(verb) {
	case "SOME", "MARK", "SEEN", "DROP":
		return e.handle(now, p, data)
	case "CALL":
		if !isProbe {
			p.noteCall(now, rest)
		}
		isNewAnnouncement := p.support != acceptsPieces && announces(data)
		if isProbe || isNewAnnouncement {
			e.learn(p, acceptsPieces)
			e.reply(p, ProbeAnswer())
		}
	case "DONE":
		hasLongProbe := p.support == probed && p.probeEnd.Sub(now) > overtakeTime
		if p.support == announced || hasLongProbe {
			p.support = probed
			p.probeEnd = now.Add(overtakeTime)
		}
	case "BUSY", "FAIL":
		e.abortRefused(now, p, data, ofRequest)
	case "STOP":
		e.abortRefused(now, p, data, ofAnswer)
	}
	if isProbe {
		e.learn(p, wholeOnly)
		return nil
	}
	return data
}

// noteCall records the arrival of a CALL. rest follows its verb.
func (p *peer) noteCall(now mono.Time, rest []byte) {
	p.called = max(now, 1)
	_, name, _ := bytes.Cut(rest, []byte(" "))
	if bytes.HasPrefix(name, []byte(naming.MapService)) { // Third-party members need not send naming.UpkeepID.
		name, _, _ = bytes.Cut(name, []byte("\n"))
		if naming.IsUpkeepCall(string(name), nil) {
			return
		}
	}
	p.calledOther = p.called
}

func announces(call []byte) bool {
	end := bytes.Index(call[:min(len(call), wire.MaxHead)], []byte("\n\n"))
	return bytes.Contains(call[:end+1], []byte("\n"+announcement))
}

// handle handles a message of this package. It drops malformed ones.
func (e *Pacer) handle(now mono.Time, p *peer, data []byte) []byte {
	m, err := wire.Parse(engine.Magic, data)
	if err != nil {
		return nil
	}
	words := make([]int64, 0, 4)
	for i := range cap(words) {
		n, ok := wire.Number(m.Word(i))
		if !ok {
			break
		}
		words = append(words, n)
	}
	e.learn(p, acceptsPieces)
	clock := time.Duration(now).Microseconds()
	switch verb := string(m.Verb); {
	case verb == "MARK" && len(words) >= 1:
		e.reply(p, control("SEEN", words[0], clock))
		if len(words) > 1 && words[1] > 0 {
			p.progressAt = now // Answers to this node may be among those that wait.
		}
	case verb == "DROP" && len(words) >= 1:
		e.forget(p, words[0])
	case verb == "SEEN" && len(words) >= 2:
		if p.syncing && words[0] == 0 && words[1] == 0 {
			p.syncing = false
			e.fx.Synced = true
		}
		arrived := mono.Time(time.Duration(words[1]) * time.Microsecond)
		backlog := len(p.queue) > 0 || len(p.window.marks) > 1
		if p.window.confirm(now, words[0], arrived) && backlog {
			p.progressAt = now
			e.wakeNext(now, p)
		}
	case verb == "SOME" && len(words) == 4 && len(m.Body) > 0:
		e.reply(p, control("SEEN", words[0], clock))
		return e.gather(now, p, words[1], words[2], words[3], m.Body)
	}
	return nil
}

// gather adds a piece to its message, and returns the message once it is complete.
func (e *Pacer) gather(now mono.Time, p *peer, number, offset, total int64, piece []byte) []byte {
	if offset == 0 {
		e.forget(p, number)
		if len(p.partials) >= maxPartials {
			e.evict(now)
		}
		if total > e.maxMessage || len(p.partials) >= maxPartials {
			return e.refuse(p, piece, total)
		}
		if p.partials == nil {
			p.partials = map[int64]*partial{}
		}
		p.partials[number] = &partial{total: total}
	}
	m := p.partials[number]
	end := offset + int64(len(piece))
	if m == nil || offset != int64(len(m.data)) || total != m.total || end > total {
		e.forget(p, number)
		return nil
	}
	m.progressAt = now
	p.progressAt = now
	if end > int64(cap(m.data)) && !e.grow(now, p, m, min(growth*end, total)) {
		e.forget(p, number)
		if offset == 0 {
			return e.refuse(p, piece, total)
		}
		return e.refuse(p, m.data, total)
	}
	m.data = append(m.data, piece...)
	if end < total {
		return nil
	}
	e.forget(p, number)
	return m.data
}

// grow gives a message memory for size bytes, and reports whether there was room.
func (e *Pacer) grow(now mono.Time, p *peer, m *partial, size int64) bool {
	more := size - int64(cap(m.data))
	totalLimit := max(maxHeld, 2*e.maxMessage) // One message must fit into a share.
	for p.held+more > max(maxPeerHeld, e.maxMessage) || !e.held.Allows(p.owner, more, totalLimit) {
		if !e.evict(now) {
			return false
		}
	}
	p.held += more
	e.held.Add(p.owner, more)
	m.data = append(make([]byte, 0, size), m.data...)
	return true
}

// evict refuses the message that has been idle for the longest time, and reports whether there was
// a stale one.
func (e *Pacer) evict(now mono.Time) bool {
	var owner *peer
	var number int64
	oldest := now.Add(-staleTimeout)
	for _, p := range e.peers { // in any order
		for n, m := range p.partials { // in any order
			if m.progressAt < oldest {
				owner = p
				number = n
				oldest = m.progressAt
			}
		}
	}
	if owner == nil {
		return false
	}
	m := owner.partials[number]
	if failure := e.refuse(owner, m.data, m.total); failure != nil {
		e.fx.Failures = append(e.fx.Failures, engine.Message{Peer: owner.id, Data: failure})
	}
	e.forget(owner, number)
	return true
}

func (e *Pacer) forget(p *peer, number int64) {
	if m := p.partials[number]; m != nil {
		p.held -= int64(cap(m.data))
		e.held.Add(p.owner, -int64(cap(m.data)))
		delete(p.partials, number)
	}
}

// refuse notifies a peer that its message, which begins with start, is not accepted. For an answer,
// it returns the FAIL that ends the call in the engine.
func (e *Pacer) refuse(p *peer, start []byte, total int64) []byte {
	id, request := subject(start)
	if len(id) > maxID || !wire.IsWord(id) {
		return nil
	}
	message := func(verb, text string, words ...string) []byte {
		return wire.AppendBody(wire.AppendFirst(nil, engine.Magic, verb, words...), []byte(text))
	}
	fail := func(code int, text string) []byte { return message("FAIL", text, string(id), strconv.Itoa(code)) }
	tooLarge := total > e.maxMessage
	switch {
	case request && tooLarge:
		e.replyAbout(p, string(id), fail(engine.CodeTooLarge, "the request is too large"))
		return nil
	case request:
		e.replyAbout(p, string(id), message("BUSY", "", string(id)))
		return nil
	}
	e.replyAbout(p, string(id), message("STOP", "", string(id)))
	if tooLarge {
		return fail(engine.CodeTooLarge, "the answer is too large")
	}
	return fail(engine.CodeFailed, "the caller has no room for the answer: too many large messages are arriving")
}
