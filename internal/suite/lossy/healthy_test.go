//go:build long

package lossy

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

const (
	maxStations = 4
	// lossyFor is how long packets are lost, faults occur and applications send.
	lossyFor = 40 * time.Second
	// calmFor follows it, and is long enough for a session that has silently broken to expire.
	calmFor = 45 * time.Second
)

func TestHealthyNodes(t *testing.T) {
	for _, s := range settings {
		eachVariant(t, s.name, func(m *mesh, v variant) {
			m.addStations(max(s.least, 2+m.rng.IntN(maxStations-1)), v)
			tr := &trial{mesh: m, enterHooks: map[route]func(){}}
			tr.degrade()
			s.arrange(tr)
			tr.play()
		})
	}
}

// A trial is a mesh of healthy nodes on a lossy network.
type trial struct {
	*mesh
	latency    time.Duration // one way, without loss
	enterHooks map[route]func()
}

// A route is one direction between two stations, by their names.
type route struct{ from, to string }

// degrade chooses the latency and the loss.
func (tr *trial) degrade() {
	tr.latency = pick(tr.rng, 200*time.Microsecond, 2*time.Millisecond, 20*time.Millisecond)
	tr.setLatency()
	loss := memnet.Loss{TCP: pick(tr.rng, 0.02, 0.05, 0.1), Datagrams: float64(tr.rng.IntN(31)) / 100}
	tr.net.SetLoss(loss)
	tr.note("%d stations, latency %v, loss %+v", len(tr.stations), tr.latency, loss)
}

func (tr *trial) setLatency() { tr.setLinks(memnet.Link{Delay: tr.latency / 2, Jitter: tr.latency}) }

// onFirstEnter calls f when the first of two stations reports the ENTER of the other.
func (tr *trial) onFirstEnter(a, b *station, f func()) {
	once := sync.OnceFunc(f)
	tr.enterHooks[route{a.name, b.name}] = once
	tr.enterHooks[route{b.name, a.name}] = once
}

// play runs the nodes and their applications, and checks the result.
func (tr *trial) play() {
	ctx, cancel := context.WithCancel(tr.t.Context())
	defer cancel()
	pace := pick(tr.rng, 100*time.Millisecond, 500*time.Millisecond, 8*time.Second)
	var running sync.WaitGroup
	apps := make([]*app, len(tr.stations))
	for _, i := range tr.rng.Perm(len(apps)) {
		time.Sleep(1 + upTo(tr.rng, pick(tr.rng, time.Millisecond, time.Second)))
		tr.start(tr.stations[i])
		apps[i] = newApp(tr, tr.stations[i], pace, rand.New(rand.NewPCG(tr.rng.Uint64(), 0)))
		running.Go(func() { apps[i].run(ctx) })
	}
	tr.runUntil(lossyFor)
	tr.note("the loss ends")
	tr.net.SetLoss(memnet.Loss{})
	tr.runUntil(lossyFor + calmFor)
	cancel()
	running.Wait()
	for _, from := range apps {
		for _, to := range apps {
			if from != to && !tr.hasFailed() {
				tr.check(from, to)
			}
		}
	}
}

// check checks that two stations have connected, and that one has received exactly what the other has sent to it.
func (tr *trial) check(from, to *app) {
	_, isConnected := from.node.Peer(to.node.ID())
	areLeaves := from.cfg.Leaf && to.cfg.Leaf
	sent, received := from.sent[to.name], to.received[from.name]
	switch {
	case areLeaves:
	case !isConnected:
		tr.fail("%s has never connected to %s", from.name, to.name)
	case len(sent) == 0:
		tr.fail("%s has sent nothing to %s", from.name, to.name)
	case !slices.Equal(received, sent):
		tr.fail("messages from %s to %s are missing, repeated or out of order:\nsent     %v\nreceived %v", from.name, to.name, sent, received)
	}
}
