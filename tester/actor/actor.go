package actor

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	churnInterval = time.Second      // time between the steps of Talk.Churn
	sendTimeout   = time.Second      // how long a send may block on a full queue
	closeTimeout  = 10 * time.Second // how long an actor may take to stop
	flushTimeout  = 3 * time.Second  // how long its node waits for peers to confirm messages
)

// actor is a node and its application. A single goroutine, run, handles events, sends messages and
// executes requests, so its records are in chronological order. A second goroutine receives the
// events and passes them to run.
type actor struct {
	spec  Spec
	id    zyre.ID
	node  *zyre.Node
	rec   *Recorder
	tasks chan func() // for run
	ended chan struct{}

	// These fields belong to run.
	rng            *rand.Rand
	maps           *member
	paused         bool // it receives nothing
	quietMode      bool // it sends only answers to probes
	closing        bool
	number         uint64                 // number of the last message
	sentTo         map[destination]uint64 // number of messages
	groups         []bool                 // the groups of Talk.Churn that it is in
	peers          []zyre.ID
	lastShoutReply time.Time // when it last answered a shout with a shout
	probe          uint64    // number of the last probe
	probes         map[uint64]chan<- uint64
	closed         sync.WaitGroup // the goroutine that closes the node
	closeErr       error          // set before closed is done
}

// start starts the node and its application.
func start(ctx context.Context, spec Spec, rec *Recorder) (*actor, error) {
	cfg, err := spec.config()
	if err != nil {
		return nil, err
	}
	if err := spec.Talk.Check(); err != nil {
		return nil, fmt.Errorf("actor %s: %w", spec.Name, err)
	}
	a := &actor{
		spec: spec, id: cfg.ID, rec: rec, tasks: make(chan func()), ended: make(chan struct{}),
		rng: rand.New(rand.NewPCG(spec.Seed, uint64(spec.Life))), groups: make([]bool, spec.Talk.Churn),
		probes: map[uint64]chan<- uint64{}, sentTo: map[destination]uint64{},
	}
	// Record the start first: peers may see the node before Start returns.
	a.note(history.Record{Kind: history.Up, Name: spec.Name, Mesh: spec.Mesh})
	for _, g := range slices.Concat(cfg.Groups, cfg.Contest) {
		a.ownGroup(g, true)
	}
	a.node, err = zyre.Start(ctx, cfg)
	if err != nil {
		a.note(history.Record{Kind: history.Crashed})
		return nil, fmt.Errorf("actor %s: %w", spec.Name, err)
	}
	go a.run()
	return a, nil
}

// place returns where peers can reach the node.
func (a *actor) place() Place {
	return Place{ID: a.id.String(), Endpoints: a.node.Endpoints()}
}

// receive passes batches of events to run, until the node has closed and all were
// received.
func (a *actor) receive(batches chan<- []zyre.Event) {
	defer close(batches)
	for {
		buf := make([]zyre.Event, 16)
		n, err := a.node.RecvBatch(context.Background(), buf)
		if err != nil {
			return // without a context, the only error is that the node is closed
		}
		batches <- buf[:n]
	}
}

func (a *actor) run() {
	defer close(a.ended)
	batches := make(chan []zyre.Event)
	var receiver sync.WaitGroup
	receiver.Go(func() { a.receive(batches) })
	defer receiver.Wait()
	chatter := time.Tick(a.spec.Talk.Every) // nil for 0
	var churn <-chan time.Time
	if a.spec.Talk.Churn > 0 {
		churn = time.Tick(churnInterval)
	}
	for {
		from := batches
		if a.paused && !a.closing {
			from = nil
		}
		select {
		case batch, more := <-from:
			if !more {
				a.closed.Wait()
				a.note(history.Record{Kind: history.Closed})
				return
			}
			for i := range batch {
				a.handleEvent(&batch[i])
			}
		case task := <-a.tasks:
			task()
		case <-churn:
			a.churn()
		case <-chatter:
			a.whisperAny()
		}
	}
}

// errEnded is the error of a request to an actor that has ended.
var errEnded = errors.New("the actor has stopped")

// do makes run carry out a task, and waits until it is done.
func (a *actor) do(ctx context.Context, task func()) error {
	done := make(chan struct{})
	select {
	case a.tasks <- func() { defer close(done); task() }:
	case <-a.ended:
		return errEnded
	case <-ctx.Done():
		return ctx.Err()
	}
	<-done
	return nil
}

// closeNode closes the node. Tests disconnect and kill peers on purpose, so unconfirmed messages
// are not an error here. Package check decides which messages had to arrive.
func (a *actor) closeNode(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	err := a.node.Close(ctx)
	if errors.Is(err, zyre.ErrUnconfirmed) || errors.Is(err, context.DeadlineExceeded) {
		return nil
	}
	return err
}

// close closes the node, and waits until the application has handled all events.
func (a *actor) close(ctx context.Context) error {
	err := a.do(ctx, func() {
		if a.closing {
			return
		}
		a.closing = true
		a.note(history.Record{Kind: history.Fault, Text: closingText})
		maps := a.maps
		a.closed.Go(func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
			defer cancel()
			a.closeErr = errors.Join(a.closeNode(ctx), maps.close(ctx))
		})
	})
	if err != nil && !errors.Is(err, errEnded) {
		return err
	}
	select {
	case <-a.ended:
		return a.closeErr
	case <-ctx.Done():
		return ctx.Err()
	}
}
