package remote

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/internal/ledger"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// errLost matches the errors of requests to an agent that is lost.
var errLost = errors.New("the agent has left the mesh")

// agentHandle is an agent, as the controller sees it.
type agentHandle struct {
	node         *zyre.Node // the node of the controller
	ledger       *ledger.Ledger
	participants *participants
	id           zre.ID
	name         string
	secret       signer
	run          string

	sendMu sync.Mutex // held while a message is sent, so that numbers are in order
	n      uint64     // guarded by sendMu; number of the last message

	mu           sync.Mutex
	lastAsk      int                       // guarded by mu; number of the last request
	waiting      map[int]chan reply        // guarded by mu; nil once the agent is lost
	last         uint64                    // guarded by mu; number of its last message
	clockKnown   bool                      // guarded by mu; true once skew is known, so that records count
	skew         time.Duration             // guarded by mu; its clock minus ours
	skewError    time.Duration             // guarded by mu; largest error of skew
	sources      map[uint32]*ledger.Source // guarded by mu
	lastRecordAt time.Duration             // guarded by mu; time of its last records
	lost         string                    // guarded by mu; the reason, if the agent is lost
	decoder      history.Decoder           // guarded by mu
}

// reply is the answer to a request.
type reply struct {
	err  string
	body []byte
}

func newAgentHandle(node *zyre.Node, l *ledger.Ledger, planned *participants, token string, ev *zyre.Event) *agentHandle {
	secret := newSigner(token, ev.Headers[nonceHeader])
	return &agentHandle{
		node: node, ledger: l, participants: planned, id: ev.Peer, name: ev.Headers[agentHeader], run: rand.Text(),
		secret: secret, waiting: map[int]chan reply{}, sources: map[uint32]*ledger.Source{},
	}
}

// send sends a message.
func (h *agentHandle) send(ctx context.Context, e envelope, body []byte) error {
	h.sendMu.Lock()
	defer h.sendMu.Unlock()
	h.n++
	e.Run = h.run
	e.N = h.n
	frames, err := h.secret.seal(h.node.ID(), h.id, e, body)
	if err != nil {
		return err
	}
	return h.node.Whisper(ctx, h.id, frames...)
}

// call sends a message and waits for the answer.
func (h *agentHandle) call(ctx context.Context, e envelope, v, into any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return err
	}
	waits := make(chan reply, 1)
	h.mu.Lock()
	if h.waiting == nil {
		defer h.mu.Unlock()
		return fmt.Errorf("%s: %w: %s", h.name, errLost, h.lost)
	}
	h.lastAsk++
	e.Ask = h.lastAsk
	h.waiting[e.Ask] = waits
	h.mu.Unlock()
	if err := h.send(ctx, e, body); err != nil && !errors.Is(err, zyre.ErrUnknownPeer) {
		return fmt.Errorf("%s: %w", h.name, err)
	} // if the peer is unknown, its EXIT follows
	select {
	case r, ok := <-waits:
		switch {
		case !ok:
			return fmt.Errorf("%s: %w", h.name, errLost)
		case r.err != "":
			return fmt.Errorf("%s: %s", h.name, r.err)
		case into == nil || len(r.body) == 0:
			return nil
		}
		return json.Unmarshal(r.body, into)
	case <-ctx.Done():
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.waiting != nil {
			delete(h.waiting, e.Ask)
		}
		return fmt.Errorf("%s does not respond: %w", h.name, ctx.Err())
	}
}

// ask sends a request to the agent.
func (h *agentHandle) ask(ctx context.Context, ownProcess bool, ask actor.Ask, into any) error {
	return h.call(ctx, envelope{Kind: kindAsk, Apart: ownProcess}, ask, into)
}

// clockTries is how often an agent is asked for the time. The fastest answer is the most
// exact.
const clockTries = 9

// measureClock measures the difference between the agent's clock and ours.
func (h *agentHandle) measureClock(ctx context.Context) error {
	var skew, within time.Duration
	for i := range clockTries {
		var theirs int64
		before := actor.Now()
		if err := h.ask(ctx, false, actor.Ask{Do: doTime}, &theirs); err != nil {
			return err
		}
		after := actor.Now()
		if half := time.Duration(after-before) / 2; i == 0 || half < within {
			within = half
			skew = time.Duration(theirs - (before + (after-before)/2))
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.skew = skew
	h.skewError = within
	h.clockKnown = true
	return nil
}

// receive handles a message of the agent. It ignores messages that are not signed, or
// repeated.
func (h *agentHandle) receive(frames [][]byte) error {
	e, body, err := h.secret.open(h.id, h.node.ID(), frames)
	if errors.Is(err, errForged) {
		return nil
	}
	if err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if e.Run != h.run || e.N <= h.last || h.waiting == nil {
		return nil
	}
	h.last = e.N
	switch e.Kind {
	case kindAnswer:
		if waits := h.waiting[e.Ask]; waits != nil {
			delete(h.waiting, e.Ask)
			waits <- reply{e.Error, body} // buffered, so this never blocks
		}
	case kindRecords:
		return eachItem(body, h.item)
	}
	return nil
}

// item handles one record or one time. The caller must hold mu.
func (h *agentHandle) item(number uint32, kind byte, body []byte) error {
	if !h.clockKnown {
		return nil // no node has started yet, so this is only a timestamp
	}
	var r history.Record
	var at int64
	switch {
	case kind == itemRecord:
		if _, err := h.decoder.Next(body, &r); err != nil {
			return err
		}
		at = int64(r.At)
	case kind == itemTime && len(body) == 8:
		at = int64(binary.BigEndian.Uint64(body))
	case kind == itemEnd:
		if s := h.sources[number]; s != nil {
			delete(h.sources, number)
			s.End()
		}
		return nil
	default:
		return errBatch
	}
	s := h.sources[number]
	if s == nil {
		s = h.ledger.Remote(at-int64(h.skew), h.skew)
		h.sources[number] = s
	}
	h.lastRecordAt = h.ledger.Since(at - int64(h.skew))
	if kind == itemRecord && h.participants.admits(&r) {
		s.Record(&r)
	} else {
		s.Time(at)
	}
	return nil
}

// end ends the sources of an agent, and its nodes count as crashed if they still run. why is the reason if the agent
// is lost, and empty if it has sent everything.
func (h *agentHandle) end(why string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.waiting == nil {
		return
	}
	h.lost = why
	for _, waits := range h.waiting {
		close(waits)
	}
	h.waiting = nil
	for _, s := range h.sources {
		s.End()
	}
}

// isPresent reports whether the agent is not lost.
func (h *agentHandle) isPresent() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.waiting != nil
}
