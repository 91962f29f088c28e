package pipe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxLine has room for the largest call, 16 MiB, in base64.
	maxLine = 32 << 20
	// maxPending bounds the calls that are under way, and again all other requests. The next two
	// bound the size of their lines.
	maxPending    = 1024
	maxCallBytes  = 64 << 20
	maxOtherBytes = 4 << 20
	// quietEnd is how long the end waits for requests without saying so.
	quietEnd = 4 * time.Second
	// orphanTime is how long requests continue after the output has failed. A program that ends
	// closes both pipes, and its last messages may still wait for their peers.
	orphanTime = 5 * time.Second
)

var errOrphan = errors.New("stopped, because nobody reads standard output")

// A task is a request whose parameters are checked.
type task struct {
	// lane names what the request acts on. The tasks of a lane run in the order of their lines.
	// Calls have no lane.
	lane string
	run  func(ctx context.Context) (result any, err error)
	// then is called after the response to a success is queued. It may be nil.
	then func()
}

// done is the result of a request that only acts.
type done struct{}

// A method makes a task of the parameters of a request.
type method func(*session, json.RawMessage) (task, error)

// methodOf makes a method of a function that takes its parameters as a struct.
func methodOf[P any](prepare func(*session, P) (task, error)) method {
	return func(s *session, text json.RawMessage) (task, error) {
		var params P
		if err := decode(text, &params); err != nil {
			return task{}, err
		}
		return prepare(s, params)
	}
}

var methods = map[string]method{
	"peers":     methodOf((*session).peers),
	"join":      methodOf((*session).join),
	"leave":     methodOf((*session).leave),
	"whisper":   methodOf((*session).whisper),
	"shout":     methodOf((*session).shout),
	"call":      methodOf((*session).call),
	"serve":     methodOf((*session).serve),
	"map.get":   methodOf((*session).mapGet),
	"map.set":   methodOf((*session).mapSet),
	"map.del":   methodOf((*session).mapDelete),
	"map.watch": methodOf((*session).mapWatch),
	"log":       methodOf((*session).log),
}

// A session serves one program, from the start of its input to the end.
type session struct {
	node     *zyre.Node
	mesh     *service.Mesh
	reporter *zrelog.Reporter
	out      *output
	notes    *console.Printer // standard error
	began    time.Time

	hasSent   atomic.Bool // a message or a change of a map, which the node must deliver before it ends
	hasLogged atomic.Bool
	losses    *losses
	settled   sync.Once // the peers that were there at the start have entered

	calls, others *budget
	running       chan struct{} // has an element for each call that the mesh has
	tasks         sync.WaitGroup
	served        server
	maps          openMaps
	lanes         lanes
}

func newSession(m *service.Mesh, reporter *zrelog.Reporter, out *output, notes *console.Printer) *session {
	reporter.SetLevel(zrelog.Debug) // The program chooses what it logs.
	return &session{
		node: m.Node(), mesh: m, reporter: reporter, out: out, notes: notes, began: time.Now(),
		losses:  &losses{receivers: map[zyre.ID]bool{}},
		calls:   newBudget(maxCallBytes),
		others:  newBudget(maxOtherBytes),
		running: make(chan struct{}, maxRunning),
		served:  server{ended: make(chan struct{}), waiting: map[uint64]chan reply{}, names: map[string]bool{}},
		maps:    openMaps{byName: map[string]*openMap{}},
		lanes:   lanes{last: map[string]chan struct{}{}},
	}
}

// run serves the program until its input or ctx ends, or the output fails. events tracks the keys
// of peers.
func (s *session) run(ctx context.Context, in io.Reader, events *console.Printer) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	_ = s.out.notify(ctx, lineOf(nil, "event", console.JSONReady(s.node))) // The queue is empty.
	defer s.losses.watch(s.node)()
	var background sync.WaitGroup
	background.Go(func() { s.forward(ctx, events) })
	background.Go(func() {
		select {
		case <-s.out.failed:
			if lifecycle.Pause(ctx, orphanTime) == nil {
				stop(errOrphan)
			}
		case <-ctx.Done():
		}
	})

	err := s.read(ctx, in)
	s.out.expectLast()
	s.served.end()
	slow := time.AfterFunc(quietEnd, func() { note(s.notes, "the input has ended; waiting for its last requests") })
	s.tasks.Wait()
	slow.Stop()

	err = errors.Join(err, lifecycle.CloseInTime(&s.maps))
	if ctx.Err() == nil {
		s.flushLog(ctx)
		err = errors.Join(err, s.losses.err())
	}
	if errors.Is(context.Cause(ctx), errOrphan) {
		err = errors.Join(err, errOrphan)
	}
	stop(nil)
	background.Wait()
	s.maps.watches.Wait()
	return err
}

// forward gives the events of the node to the program, until ctx ends.
func (s *session) forward(ctx context.Context, keys *console.Printer) {
	_ = console.Follow(ctx, s.node, keys, func(ev *zyre.Event) error { // Nothing is printed, so nothing fails.
		line := lineOf(nil, "event", console.JSONEventOf(ev, keys.ProofOf(ev.Peer)))
		if s.out.event(ctx, line) {
			s.reporter.Log(zrelog.Warning, "the program of zyre pipe does not keep up: its events are dropped", nil)
		}
		return nil
	})
}

// read handles lines until the input or ctx ends.
func (s *session) read(ctx context.Context, in io.Reader) error {
	type input struct {
		line    []byte
		isWhole bool
	}
	lines := make(chan input)
	ended := make(chan error, 1)
	go func() { // It may read until the process ends.
		ended <- console.Lines(in, maxLine, func(line []byte, isWhole bool) bool {
			select {
			case lines <- input{slices.Clone(line), isWhole}:
			case <-ctx.Done():
			}
			return ctx.Err() == nil
		})
	}()
	for {
		select {
		case <-ctx.Done():
			return nil
		case err := <-ended:
			if err != nil {
				return fmt.Errorf("standard input: %w", err)
			}
			return nil
		case next := <-lines:
			s.handle(ctx, next.line, next.isWhole)
		}
	}
}

// handle acts on one line. It waits while too many requests are under way.
func (s *session) handle(ctx context.Context, line []byte, isWhole bool) {
	m, err := parse(line, isWhole)
	switch {
	case m.isResponse():
		err = s.served.answer(&m, err)
		m.ID = null // The ID is one of ours.
	case err == nil:
		err = s.start(ctx, &m, len(line))
	case m.ID == nil:
		m.ID = null
	}
	if err != nil {
		s.reply(ctx, &m, nil, err)
	}
}

// start checks a request, and runs it in the background.
func (s *session) start(ctx context.Context, m *message, size int) error {
	prepare, ok := methods[m.Method]
	if !ok {
		return errorf(codeMethod, "there is no method %.40q: want %s", m.Method, strings.Join(slices.Sorted(maps.Keys(methods)), ", "))
	}
	t, err := prepare(s, m.Params)
	if err != nil {
		return err
	}
	m.Params = nil
	release, err := s.reserve(ctx, t, size)
	if err != nil {
		return err
	}
	awaitTurn, endTurn := s.lanes.enqueue(t.lane)
	s.tasks.Go(func() {
		defer release()
		awaitTurn()
		defer endTurn()
		result, err := t.run(ctx)
		s.reply(ctx, m, result, err)
		if err == nil && t.then != nil {
			t.then()
		}
	})
	return nil
}

// reserve waits for room for a task whose line has that size.
func (s *session) reserve(ctx context.Context, t task, size int) (release func(), _ error) {
	switch {
	case t.lane != "":
		return s.others.take(ctx, size)
	case !s.served.isUsed():
		return s.calls.take(ctx, size)
	}
	// The calls may depend on answers of this program, which would wait behind this line.
	if release, ok := s.calls.tryTake(size); ok {
		return release, nil
	}
	return nil, errorf(codeBusy, "%d calls, or %d MiB of them, are under way: wait for their responses", maxPending, maxCallBytes>>20)
}

// reply responds to a request. A notification gets no response, so its error goes to standard error.
func (s *session) reply(ctx context.Context, m *message, result any, err error) {
	switch {
	case m.ID != nil:
		s.out.respond(ctx, responseOf(m.ID, result, err))
	case err != nil && ctx.Err() == nil:
		note(s.notes, "%.40s: %s", m.Method, errorOf(err).Message)
	}
}
