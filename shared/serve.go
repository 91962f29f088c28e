package shared

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared/internal/member"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxCalls limits the concurrent calls per endpoint. It is high because most calls only wait for
	// their caller or the disk, and a few stuck ones must not block the others. Each of a thousand
	// leaves may also follow the map.
	maxCalls = 4096
	// batchSize is how many pieces are sent together.
	batchSize = 64
	// codeNotSaved is the code of a write that is in the map, but not in its file.
	codeNotSaved = 507
	// codeNotReady tells a reader to retry. BUSY would be ambiguous, because a peer that only listens
	// also returns it.
	codeNotReady = 503
)

// serve offers the endpoints. Offering the first one joins the group, after which peers call sync and
// read immediately, so those two are offered together.
func (sm *Map) serve() error {
	endpoints := []struct {
		name    string
		handler service.Handler
		also    []string
	}{
		{"sync", sm.serveContent, []string{"read"}},
		{"put", sm.servePut, nil},
		{"get", sm.serveGet, nil},
		{"write", sm.serveWrite, nil},
	}
	for _, e := range endpoints {
		handler := func(ctx context.Context, r *service.Request) ([]byte, error) {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer context.AfterFunc(sm.ctx, cancel)()
			return e.handler(ctx, r)
		}
		s, err := sm.mesh.Serve(sm.endpoint(e.name), handler, service.Parallel(maxCalls), service.Also(e.also...))
		if err != nil {
			return err
		}
		sm.services = append(sm.services, s)
	}
	return nil
}

// isOpen reports whether the map is complete, and has not begun to close.
func (sm *Map) isOpen() bool {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	return sm.machine.Phase() == member.Open
}

func (sm *Map) serveContent(ctx context.Context, r *service.Request) ([]byte, error) {
	if r.Name == sm.endpoint("read") {
		return nil, sm.serveRead(ctx, r)
	}
	q := &member.Question{
		Caller:     callerOf(r),
		Digests:    r.Body,
		Bound:      r.Line(boundLine),
		TakesPut:   r.Line(putLine) == "1",
		TakesState: r.Line(stateLine) == "1",
		HasFile:    r.Line(fileLine) == "1",
		HasRules:   r.Line(rulesLine) == "1",
	}
	q.Clock, q.HasClock = wire.Number(r.Line(clockLine))
	err := sm.serveSync(ctx, r, q)
	sm.input(func(mono.Time) {
		delete(sm.questions, q)
		sm.machine.Served(q, err == nil)
	})
	return nil, err
}

// serveSync responds with all entries that the caller lacks, and possibly some that it has.
func (sm *Map) serveSync(ctx context.Context, r *service.Request, q *member.Question) error {
	var first []byte
	var held bool
	released := make(chan struct{})
	sm.input(func(now mono.Time) {
		sm.readWall(now)
		sm.questions[q] = released
		first, held = sm.machine.Asked(now, q)
	})
	summaries := naming.WithUpkeep(ctx, true) // they contain no entries
	if first != nil {
		if err := r.Send(summaries, first); err != nil {
			return err
		}
	}
	if held {
		select {
		case <-released:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	owner := sm.ownerOf(r)
	release, err := sm.reserveListing(ctx, owner)
	if err != nil {
		return err
	}
	defer release()
	var entries []*engine.Entry
	var overdue [][]byte
	canceled := sm.scanFor(ctx, owner, func() time.Duration {
		entries, err = sm.machine.Answer(q, sm.pause)
		overdue = sm.machine.Overdue(q)
		return listingTime(q.Visited, q.Listed)
	})
	if canceled != nil {
		return canceled
	}
	if errors.Is(err, member.ErrNeverComplete) {
		return err
	}
	if err != nil {
		return service.Fail(400, err.Error())
	}
	for batch := range slices.Chunk(overdue, batchSize) {
		if err := r.Send(ctx, batch...); err != nil {
			return err
		}
	}
	if err := sm.sendEntries(ctx, r, entries, q.TakesState); err != nil || q.Last == nil {
		return err
	}
	return r.Send(summaries, q.Last)
}

func (sm *Map) sendEntries(ctx context.Context, r *service.Request, entries []*engine.Entry, withTTL bool) error {
	for batch := range slices.Chunk(entries, batchSize) {
		sm.mu.Lock()
		at := sm.machine.Moment(sm.now())
		sm.mu.Unlock()
		pieces := make([][]byte, len(batch))
		for i, e := range batch {
			pieces[i] = e.Message()
			if withTTL {
				pieces[i] = at.Message(e)
			}
		}
		if err := r.Send(ctx, pieces...); err != nil {
			return err
		}
	}
	return nil
}

// serveRead streams this member's entries to a peer that is not a member.
func (sm *Map) serveRead(ctx context.Context, r *service.Request) error {
	if !sm.isOpen() {
		return service.Fail(codeNotReady, "this member does not have the whole map")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(sm.open, cancel)()
	keys := selection{prefix: string(r.Body), exact: r.Line(exactLine) == "1"}
	owner := sm.ownerOf(r)
	w := newWatcher(keys, &remoteReader{readers: &sm.readers, owner: owner, caller: r.Caller})
	defer sm.endWatcher(w)
	release, err := sm.startReader(ctx, w)
	if err != nil {
		return err
	}
	defer release()
	follows := r.Line(followLine) == "1"
	for {
		changes, ready, err := sm.nextChanges(ctx, w, batchSize)
		if err != nil {
			return err
		}
		pieces := make([][]byte, 0, len(changes)+1)
		for _, c := range changes {
			if c.New == nil {
				pieces = append(pieces, wire.AppendBody(wire.AppendFirst(nil, engine.Magic, "DEL", c.Key), nil))
			} else {
				pieces = append(pieces, c.New.Message())
			}
		}
		if ready {
			release()
			pieces = append(pieces, sm.readyFor(r))
		}
		isLast := ready && !follows
		if err := r.Send(ctx, pieces...); err != nil || isLast {
			return err
		}
	}
}

// readyFor returns the READY message of a read call. If the caller is about to write, it reserves a stamp.
func (sm *Map) readyFor(r *service.Request) []byte {
	ready := wire.AppendFirst(nil, engine.Magic, "READY", sm.name)
	if key := r.Line(writeLine); key != "" {
		caller := callerOf(r)
		clock, _ := wire.Number(r.Line(clockLine))
		sm.input(func(now mono.Time) {
			sm.readWall(now)
			if stamp, millis, ok := sm.machine.Reserve(now, caller, key, clock); ok {
				ready = wire.AppendLine(ready, "stamp", stamp.String())
				ready = wire.AppendNumber(ready, "time", millis)
			}
		})
	}
	return wire.AppendBody(ready, nil)
}

// startReader starts the watcher of a read call. The caller must call release once it has sent the initial keys.
func (sm *Map) startReader(ctx context.Context, w *watcher) (release func(), err error) {
	if w.exact {
		w.first = []string{w.prefix}
		sm.mu.Lock()
		defer sm.mu.Unlock()
		sm.watchers.add(w)
		return func() {}, nil
	}
	release, err = sm.reserveListing(ctx, w.remote.owner)
	if err != nil {
		return nil, err
	}
	err = sm.scanFor(ctx, w.remote.owner, func() time.Duration { return sm.startWatcher(w) })
	if err != nil {
		release()
		return nil, err
	}
	return release, nil
}

func (sm *Map) serveGet(_ context.Context, r *service.Request) ([]byte, error) {
	if !sm.isOpen() {
		return nil, service.ErrBusy
	}
	sm.mu.Lock()
	e := sm.machine.GetFor(r.Caller, string(r.Body))
	sm.mu.Unlock()
	if e == nil {
		return nil, service.Fail(404, "this key has no value")
	}
	return e.Value, nil
}

// serveWrite writes an entry on behalf of a peer that is not a member. It responds once the entry is on
// this member's disk or, if this member has no file or cannot save it, on another member's.
func (sm *Map) serveWrite(ctx context.Context, r *service.Request) ([]byte, error) {
	var entry *engine.Entry
	var keepers []zyre.ID
	var refused error
	began := false
	caller := callerOf(r)
	err := sm.write(ctx, flushed, func(now mono.Time) error {
		began = true
		entry, refused = sm.machine.WriteFor(now, caller, r.Body)
		if entry != nil {
			keepers = sm.machine.Keepers(entry.Key)
		}
		return refused
	})
	if err == nil && entry != nil && sm.file == nil {
		return nil, sm.saveOnKeepers(ctx, keepers, entry)
	}
	needsOthers := errors.Is(err, ErrNotSaved) && entry != nil && len(keepers) > 0
	if needsOthers && sm.saveOnKeepers(ctx, keepers, entry) == nil {
		return nil, nil
	}
	switch {
	case !began || errors.Is(refused, member.ErrAskAnother):
		return nil, service.ErrBusy
	case errors.Is(refused, access.ErrDenied):
		return nil, service.Fail(codeDenied, refused.Error())
	case errors.Is(err, ErrNotSaved):
		return nil, service.Fail(codeNotSaved, err.Error())
	case refused != nil && !errors.Is(refused, ErrFull) && !errors.Is(refused, ErrTooLarge):
		return nil, service.Fail(400, refused.Error())
	}
	return nil, err
}

// servePut accepts entries as if the caller had shouted them. Without entries, it is an invitation to sync.
func (sm *Map) servePut(ctx context.Context, r *service.Request) ([]byte, error) {
	caller := callerOf(r)
	if len(r.Body) == 0 {
		sm.input(func(mono.Time) { sm.machine.Invited(caller) })
	}
	var refused error
	for rest := r.Body; len(rest) > 0; {
		if len(rest) < lengthSize || int64(binary.BigEndian.Uint32(rest)) > int64(len(rest)-lengthSize) {
			return nil, service.Fail(400, "malformed request: expected entries, each prefixed with a 4-byte length")
		}
		end := lengthSize + int(binary.BigEndian.Uint32(rest))
		sm.input(func(now mono.Time) {
			err := sm.machine.ReceivePut(now, caller, rest[lengthSize:end]) // A refused entry does not stop the others.
			refused = cmp.Or(refused, err)
		})
		rest = rest[end:]
	}
	if refused != nil {
		return nil, service.Fail(codeDenied, refused.Error())
	}
	if r.Line(saveLine) != "1" {
		return nil, nil
	}
	var wait fileWait
	sm.input(func(mono.Time) { wait = sm.newFileWait(flushed) })
	if err := sm.awaitFile(ctx, wait); err != nil {
		return nil, service.Fail(codeNotSaved, err.Error())
	}
	return nil, nil
}
