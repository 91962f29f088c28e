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
	"github.com/zyremesh/go-zyre/zyre"
)

// silentTime is how long a member may send nothing before another one is asked.
const silentTime = 2 * time.Second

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
		id, ask := sm.schedule.Ask(sm.now())
		next := sm.schedule.Next()
		if at, ok := sm.state.Next(); ok {
			next = next.Min(sm.now().Add(time.Duration(at-sm.wall()) * time.Millisecond))
		}
		if sm.file != nil {
			next = next.Min(sm.now().Add(flushTime))
		}
		sm.sleeps = next
		sm.mu.Unlock()
		if ask {
			answered := sm.ask(id)
			sm.mu.Lock()
			sm.schedule.Done(sm.now(), id, answered)
			sm.mu.Unlock()
			continue
		}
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

// ask gets the entries of a member. Those that arrive count even if the answer is
// incomplete.
func (sm *Map) ask(id zyre.ID) bool {
	ctx, cancel := context.WithCancel(sm.ctx)
	defer cancel()
	silent := time.AfterFunc(silentTime, cancel)
	defer silent.Stop()
	sm.mu.Lock()
	request := sm.state.Digests()
	sm.mu.Unlock()
	for piece, err := range sm.mesh.Stream(ctx, "map/"+sm.name+".sync", request, service.To(id), service.NoWait(), sm.clockLine()) {
		if err != nil {
			return false
		}
		silent.Reset(silentTime)
		if len(piece) > 0 {
			sm.receive(id, piece)
		}
	}
	sm.once.Do(func() { close(sm.synced) })
	return true
}

// serveSync answers with all entries that the caller lacks, and perhaps some more.
func (sm *Map) serveSync(ctx context.Context, r *service.Request) ([]byte, error) {
	sm.mu.Lock()
	if says, ok := wire.Number(r.Line("clock")); ok {
		sm.state.Clock(sm.wall(), r.Caller, says)
	}
	entries, err := sm.state.Differing(r.Body)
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
