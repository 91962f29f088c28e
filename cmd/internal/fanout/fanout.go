package fanout

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxKept limits the bytes of the kept messages. The newest one is kept whatever its size.
	maxKept = 32 << 20
	// messageOverhead is what a kept message costs in addition to its content.
	messageOverhead = 256
	// maxAudiences limits the audiences for which messages are kept.
	maxAudiences = 1024
)

// A SendFunc sends one message to the selected recipients. Its first call is for the connected ones. Once that has
// succeeded, it may be called for each late one, concurrently and on other goroutines.
type SendFunc = func(ctx context.Context, to hooks.Selection) error

type message struct {
	audience *audienceState
	serial   serial
	size     int
	send     SendFunc
}

// A Fanout sends the messages of one node. Unless Expect was called, it only passes them on. It is safe for
// concurrent use. Call Finish or Stop before the node is closed.
type Fanout struct {
	node   *zyre.Node
	stderr io.Writer
	ctx    context.Context // ends with Stop
	cancel context.CancelCauseFunc

	mu         sync.Mutex
	waits      []expectation      // those that are not over, oldest first
	claims     *claims            // valid while there are waits
	last       serial             // the latest message
	newest     map[zyre.ID]serial // the latest message that each node was sent since the waits began
	hasNewWait bool               // no message has followed the latest Expect
	hasWarned  bool               // maxAudiences was exceeded
	kept       queue
	audiences  map[string]*audienceState
	behind     map[zyre.ID]*latecomer
	held       map[zyre.ID]time.Time // since when some of those are held: see hold.go
	changed    clock.Signal          // broadcast when a recipient is admitted or has caught up, and when the waits end
	progress   clock.Signal          // broadcast when the queue of a latecomer shrinks
	err        error                 // why latecomers have missed messages
}

// New returns a Fanout that writes its warnings to stderr.
func New(node *zyre.Node, stderr io.Writer) *Fanout {
	f := &Fanout{node: node, stderr: stderr, audiences: map[string]*audienceState{}, behind: map[zyre.ID]*latecomer{}}
	f.held = map[zyre.ID]time.Time{}
	f.ctx, f.cancel = context.WithCancelCause(context.Background())
	return f
}

// Send calls send for the connected recipients, and returns its error. If that is nil, late recipients get the
// message too. size is the memory that send refers to.
func (f *Fanout) Send(ctx context.Context, to Audience, size int, send SendFunc) error {
	m, ready, err := f.prepare(ctx, to)
	switch {
	case err != nil:
		return err
	case m == nil:
		return send(ctx, nil)
	}
	if err := send(ctx, ready); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	m.size = size + messageOverhead
	m.send = send
	for id, first := range m.audience.recipients {
		if first <= m.serial && !ready.Has(id) { // It is behind, or has arrived during the call.
			f.enqueue(id, m)
		}
	}
	if len(f.waits) > 0 {
		f.keep(m)
	}
	return nil
}

// prepare returns a new message for an audience, and the recipients that are not behind. It returns no message if
// nobody can be late.
func (f *Fanout) prepare(ctx context.Context, to Audience) (m *message, ready hooks.Selection, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	a := f.stateOf(to)
	if a == nil {
		return nil, nil, nil
	}
	if err := f.await(ctx, &f.progress, func() bool { return f.haveRoom(a) }); err != nil {
		return nil, nil, err
	}
	if f.hasNewWait {
		f.hasNewWait = false
		f.claims.expect(viewOf(f.node), f.last+1)
	}
	if len(a.newcomers()) > 0 {
		f.admit()
	}
	f.last++
	a.first = cmp.Or(a.first, f.last)
	a.last = f.last
	ready = hooks.Selection{f.node.ID()} // The node may subscribe to its own topic.
	for id := range a.recipients {
		f.newest[id] = f.last
		if f.behind[id] == nil {
			ready = append(ready, id)
		}
	}
	slices.SortFunc(ready, zyre.ID.Compare)
	return &message{audience: a, serial: f.last}, ready, nil
}

// stateOf returns the state of an audience, or nil if no messages are kept for it. The caller must hold mu.
func (f *Fanout) stateOf(to Audience) *audienceState {
	switch {
	case f.isIdle():
		return nil
	case f.audiences[to.Key] != nil:
	case len(f.audiences) < maxAudiences:
		f.audiences[to.Key] = &audienceState{find: to.Find, recipients: map[zyre.ID]serial{}, gaps: map[zyre.ID]*gap{}}
	case !f.hasWarned:
		f.hasWarned = true
		lookup.Warn(f.stderr, fmt.Sprintf("late recipients get only the messages for the first %d groups and names", maxAudiences))
	}
	return f.audiences[to.Key]
}

// keep stores a message for the recipients that have yet to arrive. The caller must hold mu.
func (f *Fanout) keep(m *message) {
	f.kept.push(m)
	for f.kept.bytes > maxKept && len(f.kept.messages) > 1 {
		f.kept.pop().audience.dropped++
	}
}

// isIdle reports whether nobody is expected or behind. The caller must hold mu.
func (f *Fanout) isIdle() bool { return len(f.waits) == 0 && len(f.behind) == 0 }

// hasWork is the opposite of isIdle, for a caller that does not hold mu.
func (f *Fanout) hasWork() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return !f.isIdle()
}

// await waits for a condition that signal announces. The caller must hold mu, which is released meanwhile.
func (f *Fanout) await(ctx context.Context, signal *clock.Signal, isMet func() bool) error {
	for !isMet() {
		if err := ctx.Err(); err != nil {
			return err
		}
		next := signal.Next()
		f.mu.Unlock()
		select {
		case <-next:
		case <-ctx.Done():
		}
		f.mu.Lock()
	}
	return nil
}

// A queue holds messages in the order in which they were sent.
type queue struct {
	messages []*message
	bytes    int
}

func (q *queue) push(m *message) {
	q.messages = append(q.messages, m)
	q.bytes += m.size
}

func (q *queue) pop() *message {
	m := q.messages[0]
	q.messages[0] = nil
	q.messages = q.messages[1:]
	q.bytes -= m.size
	return m
}
