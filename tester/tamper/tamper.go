package tamper

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/internal/poll"
	"github.com/zyremesh/go-zyre/tester/internal/proxy"
	"github.com/zyremesh/go-zyre/tester/internal/together"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// Config describes a run.
type Config struct {
	Nodes    int           // 2 to MaxNodes
	Duration time.Duration // how long traffic is corrupted
	Seed     uint64        // determines the corruption of each connection
	Secure   bool          // true for CURVE with a passphrase, false for NULL
	// Settle is the time allowed for all nodes to reconnect at the end. The default is 20 s.
	Settle time.Duration
	// Violated, if set, receives a line for each violation when it is found. It may be
	// called from several goroutines.
	Violated func(line string)
}

// MaxNodes limits the number of nodes in a run, because each beacon is sent to every node.
const MaxNodes = 50

const defaultSettle = 20 * time.Second

// Run starts the nodes, corrupts their traffic, and stops them. It returns an error if it could not
// run, ctx ended, or the nodes did not reconnect at the end. The Outcome counts the violations.
// Nodes without security cannot detect corruption, so only their final state is checked.
func Run(ctx context.Context, cfg Config) (Outcome, error) {
	if cfg.Nodes < 2 || cfg.Nodes > MaxNodes || cfg.Duration <= 0 {
		return Outcome{}, fmt.Errorf("tamper: %d nodes for %v: expected 2 to %d nodes and a positive duration", cfg.Nodes, cfg.Duration, MaxNodes)
	}
	cfg.Settle = cmp.Or(cfg.Settle, defaultSettle)
	if _, err := freePort(); err != nil { // the runtime opens files of its own with the first socket
		return Outcome{}, err
	}
	before := usage()
	r := &run{
		cfg: cfg, rnd: rand.New(rand.NewPCG(cfg.Seed, 0)), meddler: proxy.NewMeddler(cfg.Seed), own: map[string]bool{},
		exits: map[string]uint64{},
	}
	r.beacons.rnd = rand.New(rand.NewPCG(cfg.Seed, 1))
	r.newWires = r.meddler.Hands
	r.meddler.Forbid = r.forbid()
	err := r.live(ctx)
	err = errors.Join(err, r.end())
	out := r.out
	r.members = nil
	r.beacons.setMembers(nil)
	out.More = before.since(ctx)
	if out.More.leak() && ctx.Err() == nil {
		out.Count++
		r.reportViolation(fmt.Sprintf("leaked %d goroutines, %d files, %d bytes", out.More.Goroutines, out.More.Files, out.More.Heap))
	}
	return out, err
}

// run is the state of a run.
type run struct {
	cfg      Config
	rnd      *rand.Rand
	meddler  *proxy.Meddler
	newWires proxy.Hands // makes the directions of new connections
	beacons  beaconRelay
	members  []*member
	own      map[string]bool // endpoints that nodes may connect to

	mu    sync.Mutex
	out   Outcome           // guarded by mu
	exits map[string]uint64 // guarded by mu
}

// forbid returns the changes that are not allowed. Encrypted data cannot make a node connect elsewhere, so any
// change to it is allowed.
func (r *run) forbid() func([]byte) bool {
	if r.cfg.Secure {
		return nil
	}
	return func(frame []byte) bool { return dialsOutsideTest(frame, r.own) }
}

// live runs the nodes for the duration of the test.
func (r *run) live(ctx context.Context) error {
	for i := range r.cfg.Nodes {
		m, err := newMember(r, i)
		if err != nil {
			return err
		}
		r.members = append(r.members, m)
		r.own["tcp://"+m.proxy.Addr().String()] = true
	}
	r.beacons.setMembers(r.members)
	for _, m := range r.members {
		cfg, err := m.config()
		if err == nil {
			err = m.start(ctx, cfg)
		}
		if err != nil {
			return fmt.Errorf("starting %s: %w", m.name, err)
		}
	}
	for i, m := range r.members {
		m.work.Go(m.listen)
		m.work.Go(func() { m.talk(rand.New(rand.NewPCG(r.cfg.Seed, uint64(i)+2))) })
	}
	if err := clock.Sleep(ctx, r.cfg.Duration); err != nil {
		return err
	}
	return r.settle(ctx)
}

// settle stops the corruption, and waits until each member has received a new whisper from every
// other member.
func (r *run) settle(ctx context.Context) error {
	r.meddler.Stop()
	r.beacons.stop()
	began := time.Now()
	type pair struct{ from, to *member }
	sent := map[pair]uint64{}
	for _, from := range r.members {
		from.mu.Lock()
		for _, to := range r.members {
			if to != from {
				sent[pair{from, to}] = from.sent[to.id]
			}
		}
		from.mu.Unlock()
	}
	err := poll.Within(ctx, r.cfg.Settle, 20*time.Millisecond, func() bool {
		maps.DeleteFunc(sent, func(p pair, number uint64) bool {
			p.to.mu.Lock()
			defer p.to.mu.Unlock()
			return p.to.heard[p.from.id] > number
		})
		return len(sent) == 0
	})
	if err != nil {
		return cmp.Or(ctx.Err(), fmt.Errorf("%v after the tampering, %d of %d pairs have not reconnected",
			r.cfg.Settle, len(sent), r.cfg.Nodes*(r.cfg.Nodes-1)))
	}
	r.out.Met = time.Since(began)
	return nil
}

// end ends all members and completes the figures.
func (r *run) end() error {
	refused := r.refusals()
	err := together.Each(r.members, (*member).end)
	r.mu.Lock()
	defer r.mu.Unlock()
	out := &r.out
	out.Refusals = refused
	counts, passed := r.meddler.Counts()
	out.Bytes = passed
	for _, k := range proxy.Kinds() {
		out.Changes = append(out.Changes, Change{k.String(), counts[k].Times, counts[k].Bytes})
	}
	out.Beacons, out.Forged = r.beacons.counts()
	for reason, n := range r.exits {
		out.Exits = append(out.Exits, Figure{reason, n})
	}
	slices.SortFunc(out.Exits, func(a, b Figure) int { return int(b.Count) - int(a.Count) })
	for _, m := range r.members {
		out.Sessions += m.proxy.Sessions()
		for _, n := range m.sent {
			out.Sent += n
		}
		out.Sent += m.shouts
	}
	return err
}

// find returns the member with that ID, or nil.
func (r *run) find(id zre.ID) *member {
	for _, m := range r.members {
		if m.id == id {
			return m
		}
	}
	return nil
}

// count counts an event.
func (r *run) count(ev *zyre.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch ev.Kind {
	case zyre.Enter:
		r.out.Enters++
	case zyre.Exit:
		r.exits[ev.Reason]++
	case zyre.Whisper, zyre.Shout:
		r.out.Received++
	}
}

// forged counts something that no member sent.
func (r *run) forged(m *member, ev *zyre.Event, what string) {
	r.mu.Lock()
	r.out.False++
	if ev.Kind != zyre.Enter {
		r.out.Received--
	}
	r.mu.Unlock()
	r.judge(m, ev, what)
}

// misordered counts a message that was sent, but arrived in the wrong order, twice or too
// late.
func (r *run) misordered(m *member, ev *zyre.Event, what string) {
	r.mu.Lock()
	r.out.Odd++
	r.mu.Unlock()
	r.judge(m, ev, what)
}

// judge reports a violation if the mesh is secure.
func (r *run) judge(m *member, ev *zyre.Event, what string) {
	if !r.cfg.Secure {
		return
	}
	r.mu.Lock()
	r.out.Count++
	r.mu.Unlock()
	number := uint64(0)
	if len(ev.Frames) > 0 && len(ev.Frames[0]) == numberSize {
		number = binary.BigEndian.Uint64(ev.Frames[0])
	}
	r.reportViolation(fmt.Sprintf("%s: %s of %s (%q), number %d: %s", m.name, ev.Kind, ev.Peer, ev.Name, number, what))
}

func (r *run) reportViolation(line string) {
	if r.cfg.Violated != nil {
		r.cfg.Violated(line)
	}
}
