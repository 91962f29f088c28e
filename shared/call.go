package shared

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared/internal/member"
	"github.com/zyremesh/go-zyre/zyre"
)

// Header lines of the calls between members. See docs/protocols/maps.md.
const (
	clockLine  = "clock"         // sync, read: the caller's clock, in Unix milliseconds
	putLine    = "put"           // sync: the caller serves the endpoint put
	stateLine  = "state"         // sync: the caller understands STATE
	fileLine   = "file"          // sync: the caller has a file
	rulesLine  = "rules"         // sync: the caller has a roster
	boundLine  = "bound-version" // sync: the version of the responder's bound entries that the caller has
	saveLine   = "save"          // put: respond only once the entries are flushed to disk
	exactLine  = "exact"         // read: the request is an exact key, not a prefix
	writeLine  = "write"         // read: the key that the caller is about to write
	followLine = "follow"        // read: keep streaming changes
)

const (
	// syncIdleTimeout is the idle timeout of a sync response. It is long because a member that does not split
	// large messages needs over two minutes to send a 1 MiB value at 64 kbit/s.
	syncIdleTimeout = 10 * time.Minute
	putIdleTimeout  = 10 * time.Second // idle timeout of a put
	lengthSize      = 4                // size of the length prefix of each entry in a put
)

func (sm *Map) endpoint(name string) string { return naming.MapService + sm.name + "." + name }

// call performs a call that the machine requested, and reports its result.
func (sm *Map) call(ctx context.Context, c *member.Call) {
	var err error
	switch c.Verb {
	case member.Sync:
		err = sm.fetch(ctx, c)
	case member.Probe:
		_, err = sm.mesh.Call(ctx, sm.endpoint("$ping"), nil, service.To(c.To), service.NoWait())
	case member.Put, member.Invite: // An invitation is a put without entries.
		_, err = sm.mesh.Call(ctx, sm.endpoint("put"), encodePut(c.Entries), service.To(c.To), service.Patience(putIdleTimeout))
	}
	if errors.Is(err, zyre.ErrClosed) {
		sm.halt() // The mesh was closed before the map.
	}
	if err != nil {
		// Wait for the node's lock, so that the machine has seen any exit that caused this error.
		sm.node.Peer(c.To)
	}
	sm.input(func(now mono.Time) {
		sm.calls[c]()
		delete(sm.calls, c)
		sm.machine.Ended(now, c, resultOf(err))
	})
}

func resultOf(err error) member.Result {
	failure, isFailure := errors.AsType[*service.Failure](err)
	isNotOffered := isFailure && failure.Code == 404
	switch {
	case err == nil:
		return member.Done
	case errors.Is(err, context.DeadlineExceeded):
		return member.Stalled
	case errors.Is(err, service.ErrBusy) || isNotOffered:
		return member.Refused
	}
	return member.Broken
}

// fetch calls sync, and passes each piece of the response to the machine.
func (sm *Map) fetch(ctx context.Context, c *member.Call) error {
	options := []service.CallOption{
		service.To(c.To),
		service.NoWait(),
		service.Patience(syncIdleTimeout),
		service.Line(clockLine, strconv.FormatInt(c.Clock, 10)),
		service.Line(putLine, "1"),
		service.Line(stateLine, "1"),
	}
	if sm.file != nil {
		options = append(options, service.Line(fileLine, "1"))
	}
	if c.Bound != "" {
		options = append(options, service.Line(boundLine, c.Bound))
	}
	if sm.hasRoster {
		options = append(options, service.Line(rulesLine, "1"))
	}
	for piece, err := range sm.mesh.Stream(ctx, sm.endpoint("sync"), c.Digests, options...) {
		if err != nil {
			return err
		}
		sm.input(func(now mono.Time) { sm.machine.Piece(now, c, piece) })
	}
	return nil
}

func encodePut(entries []*engine.Entry) []byte {
	size := 0
	for _, e := range entries {
		size += lengthSize + len(e.Message())
	}
	request := make([]byte, 0, size)
	for _, e := range entries {
		request = binary.BigEndian.AppendUint32(request, uint32(len(e.Message())))
		request = append(request, e.Message()...)
	}
	return request
}

// saveOnKeepers asks the members that have a file to save an entry. It succeeds if any of them does, or
// if there are none.
func (sm *Map) saveOnKeepers(ctx context.Context, keepers []zyre.ID, e *engine.Entry) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	request := encodePut([]*engine.Entry{e})
	results := make(chan error, len(keepers))
	for _, id := range keepers {
		go func() {
			options := []service.CallOption{service.To(id), service.Patience(putIdleTimeout), service.Line(saveLine, "1")}
			_, err := sm.mesh.Call(ctx, sm.endpoint("put"), request, options...)
			results <- notSaved(id, err)
		}()
	}
	for range keepers {
		err = <-results
		if err == nil {
			break
		}
	}
	return err
}

// notSaved converts a keeper's error into the failure that is returned to the writer.
func notSaved(keeper zyre.ID, err error) error {
	if err == nil {
		return nil
	}
	text := fmt.Sprintf("%v: %v", ErrNotSaved, err)
	if failure, ok := errors.AsType[*service.Failure](err); ok && failure.Code == codeNotSaved {
		text = failure.Text
	}
	return service.Fail(codeNotSaved, fmt.Sprintf("member %s: %s", keeper, text))
}
