package shared

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared/engine"
)

const (
	putLine    = "put"            // of a call of sync: the caller has the endpoint put
	largeValue = 16 << 10         // bytes above which a value travels by put, and so in pieces
	maxPut     = 1 << 20          // bytes of entries in one call, unless it has only one
	maxBacklog = 256 << 20        // bytes that wait for one member, which gets further entries by sync
	lengthSize = 4                // bytes before each entry of a put
	greetTime  = 5 * time.Second  // large entries wait for a new member to announce put
	putTime    = 10 * time.Second // without progress, after which a put begins again

	// After a put of at least fastSample bytes at fastRate bytes a second, the link counts as
	// fast for fastTime. A shout then delays little, and costs less than a put.
	fastSample = 256 << 10
	fastRate   = 50_000_000
	fastTime   = time.Second
)

// route queues the large entries for each member, and returns the entries to shout. The caller
// must hold mu and writing.
func (sm *Map) route(entries []*engine.Entry) []*engine.Entry {
	shouts := entries[:0]
	for _, e := range entries {
		if len(e.Value) > largeValue && !sm.closing && sm.prefersPut() {
			sm.queue(e)
			continue
		}
		if sm.senders > 0 {
			sm.unqueue(e)
		}
		shouts = append(shouts, e)
	}
	return shouts
}

// prefersPut reports whether a link may be slow, and all members may take put. A shout for one
// member would reach the others too. The caller must hold mu.
func (sm *Map) prefersPut() bool {
	slow := false
	for _, m := range sm.members {
		if !m.takesPut && (m.known || time.Since(m.joined) >= greetTime) {
			return false
		}
		slow = slow || time.Since(m.wasFast) > fastTime
	}
	return slow
}

// queue adds an entry to the backlog of each member. The caller must hold mu.
func (sm *Map) queue(e *engine.Entry) {
	for _, m := range sm.members {
		if m.large.bytes < maxBacklog {
			m.large.put(e)
		}
		if m.sending == nil {
			m.sending = make(chan struct{})
			sm.senders++
			sm.done.Go(func() { sm.sendLarge(m) })
		}
	}
}

// unqueue removes what the shout of an entry makes needless. The caller must hold mu.
func (sm *Map) unqueue(e *engine.Entry) {
	for _, m := range sm.members {
		m.large.remove(slot(e))
	}
}

// sendLarge empties the backlog of a member.
func (sm *Map) sendLarge(m *member) {
	select {
	case <-m.greeted:
	case <-time.After(greetTime - time.Since(m.joined)):
	case <-m.ctx.Done():
	}
	var request []byte
	sm.mu.Lock()
	defer sm.mu.Unlock()
	for m.large.bytes > 0 && sm.members[m.id] == m {
		entries := m.large.first(maxPut)
		err := errors.ErrUnsupported
		began := time.Now()
		if m.takesPut && m.ctx.Err() == nil {
			sm.mu.Unlock()
			request = appendPut(request[:0], entries)
			_, err = sm.mesh.Call(m.ctx, sm.endpoint("put"), request, service.To(m.id), service.Patience(putTime))
			sm.mu.Lock()
		}
		if err == nil {
			m.large.confirm(entries)
			if len(request) >= fastSample && time.Since(began).Seconds()*fastRate <= float64(len(request)) {
				m.wasFast = began
			}
		} else if sm.closing || !errors.Is(err, context.DeadlineExceeded) {
			sm.mu.Unlock()
			sm.shoutBacklog(m)
			sm.mu.Lock()
		}
	}
	close(m.sending)
	m.sending = nil
	sm.senders--
}

// shoutBacklog leaves to the node what put cannot bring to a member.
func (sm *Map) shoutBacklog(m *member) {
	// This waits for the node's lock, so an exit that has ended the call is known afterwards.
	_, present := sm.mesh.Node().Peer(m.id)
	sm.writing.Lock()
	defer sm.writing.Unlock()
	sm.mu.Lock()
	var entries []*engine.Entry
	if present && sm.members[m.id] == m {
		entries = m.large.first(math.MaxInt)
	}
	entries = slices.DeleteFunc(entries, func(e *engine.Entry) bool { return e.Bound && sm.closing })
	for _, e := range entries {
		sm.unqueue(e)
	}
	m.large = backlog{}
	sm.mu.Unlock()
	for _, e := range entries {
		if err := sm.shout(sm.ctx, e); err != nil {
			sm.log.Warn("a large value of a shared map was not sent", "map", sm.name, "key", e.Key, "error", err)
		}
	}
}

// flush waits until all backlogs are empty, or ctx ends. Later writes are shouted.
func (sm *Map) flush(ctx context.Context) {
	sm.mu.Lock()
	sm.closing = true
	var senders []chan struct{}
	for _, m := range sm.members {
		if m.sending != nil {
			senders = append(senders, m.sending)
		}
	}
	sm.mu.Unlock()
	for _, ended := range senders {
		select {
		case <-ended:
		case <-ctx.Done():
		}
	}
}

func appendPut(request []byte, entries []*engine.Entry) []byte {
	size := 0
	for _, e := range entries {
		size += lengthSize + len(e.Message())
	}
	request = slices.Grow(request, size)
	for _, e := range entries {
		request = binary.BigEndian.AppendUint32(request, uint32(len(e.Message())))
		request = append(request, e.Message()...)
	}
	return request
}

// servePut takes entries as if the caller had shouted them.
func (sm *Map) servePut(_ context.Context, r *service.Request) ([]byte, error) {
	for rest := r.Body; len(rest) > 0; {
		if len(rest) < lengthSize || int64(binary.BigEndian.Uint32(rest)) > int64(len(rest)-lengthSize) {
			return nil, service.Fail(400, "want entries, each after 4 bytes with its length")
		}
		end := lengthSize + int(binary.BigEndian.Uint32(rest))
		sm.receiveByCall(r.Caller, rest[lengthSize:end])
		rest = rest[end:]
	}
	return nil, nil
}
