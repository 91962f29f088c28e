package shared

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// synchronize asks other members for what they have, and ends entries whose time is over.
func (sm *Map) synchronize() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		sm.mu.Lock()
		sm.state.Tick(sm.wall())
		sm.changed()
		if sm.file != nil {
			if err := sm.file.tidy(sm.state, time.Now()); err != nil {
				sm.log.Error("the file of a shared map cannot be rewritten", "map", sm.name, "error", err)
			}
		}
		sm.askNext()
		next := sm.schedule.Next()
		if at, ok := sm.state.Next(); ok {
			next = next.Min(sm.now().Add(time.Duration(at-sm.wall()) * time.Millisecond))
		}
		if sm.file != nil {
			next = next.Min(sm.now().Add(flushTime))
		}
		sm.sleeps = next
		sm.mu.Unlock()
		if next != mono.Never {
			timer.Reset(max(next.Sub(sm.now()), 0))
		}
		select {
		case <-timer.C:
		case <-sm.wake:
		case <-sm.ctx.Done():
			return
		}
	}
}

// greet notes that a member calls sync, and returns the entries that the answer needs. The
// caller must hold mu.
func (m *member) greet(r *service.Request, entries []*engine.Entry) []*engine.Entry {
	m.takesPut = m.takesPut || r.Line(putLine) == "1"
	if !m.known {
		m.known = true
		close(m.greeted)
	}
	if m.served && m.large.bytes > 0 {
		return slices.DeleteFunc(entries, m.large.has) // These are on their way by put.
	}
	return entries
}

// serveSync answers with all entries that the caller lacks, and perhaps some more.
func (sm *Map) serveSync(ctx context.Context, r *service.Request) ([]byte, error) {
	sm.mu.Lock()
	if says, ok := wire.Number(r.Line("clock")); ok {
		sm.state.Clock(sm.wall(), r.Caller, says)
	}
	entries, err := sm.state.Differing(r.Body)
	if m := sm.members[r.Caller]; m != nil {
		entries = m.greet(r, entries)
		m.serving++
		defer func() {
			sm.mu.Lock()
			defer sm.mu.Unlock()
			m.serving--
			m.served = m.served || ctx.Err() == nil
		}()
	}
	sm.mu.Unlock()
	if err != nil {
		return nil, service.Fail(400, err.Error())
	}
	for batch := range slices.Chunk(entries, 64) {
		pieces := make([][]byte, len(batch))
		for i, e := range batch {
			pieces[i] = e.Message()
		}
		if err := r.Send(ctx, pieces...); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func (sm *Map) serveGet(_ context.Context, r *service.Request) ([]byte, error) {
	e, ok := sm.Get(string(r.Body))
	if !ok {
		return nil, service.Fail(404, "this key has no value")
	}
	return e.Value, nil
}

// serveWrite writes an entry for a script, as if this member had written it.
func (sm *Map) serveWrite(ctx context.Context, r *service.Request) ([]byte, error) {
	m, err := wire.Parse(engine.Magic, r.Body)
	if err != nil {
		return nil, service.Fail(400, err.Error())
	}
	var opts []SetOption
	if ttl, ok := m.Number("ttl"); ok {
		opts = append(opts, TTL(time.Duration(ttl)*time.Millisecond))
	}
	_, bound := m.Line("bound")
	switch verb := string(m.Verb); {
	case bound:
		return nil, service.Fail(400, "an entry of somebody else cannot be bound to this member")
	case verb == "SET":
		err = sm.Set(ctx, m.Word(0), m.Body, opts...)
	case verb == "DEL":
		err = sm.Delete(ctx, m.Word(0))
	default:
		return nil, service.Fail(400, "want SET or DEL, not "+strconv.Quote(verb))
	}
	return nil, err
}
