package pathmtu

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// large is the size of a request or an answer that needs full packets.
const large = 100_000

// serve offers a service on m that answers with size bytes after delay.
func serve(t *testing.T, m *member, size int, delay time.Duration) {
	t.Helper()
	_, err := m.mesh.Serve("s", func(context.Context, *service.Request) ([]byte, error) {
		pass(delay)
		return make([]byte, size), nil
	})
	if err != nil {
		t.Fatal(err)
	}
	pass(3 * time.Second) // until the peers have discovered the service
}

// call makes a call that would be repeated for ten minutes without Guard.
func (p *pair) call(size int) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	instances := func() []zyre.Peer { return p.near.node.PeersByGroup(naming.ServiceGroup + "s") }
	return p.watch.Guard(ctx, instances, func(ctx context.Context) error {
		_, err := p.near.mesh.Call(ctx, "s", make([]byte, size), service.Idempotent())
		return err
	})
}

func TestGuardCancelsRetriesIntoAHole(t *testing.T) {
	for _, c := range []struct {
		name            string
		out, in         int64 // the MTU in each direction
		request, answer int
		wantInbound     bool
	}{
		{"large request", 1400, 0, large, 1, false},
		{"request of two packets", 1400, 0, 2000, 1, false},
		{"large answer", 0, 1400, 1, large, true},
		{"large request, both directions", 1400, 1400, large, 1, false},
		{"large answer, both directions", 1400, 1400, 1, large, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
				serve(t, p.far, c.answer, 0)
				p.near.network.mtu.Store(c.out)
				p.far.network.mtu.Store(c.in)
				began := time.Now()
				err := p.call(c.request)
				if hole, ok := errors.AsType[*Hole](err); !ok || hole.Inbound != c.wantInbound || time.Since(began) > 40*time.Second {
					t.Errorf("after %v: %v", time.Since(began), err)
				}
				p.wantWarnings(t, 1)
			})
		})
	}
}

func TestGuardCancelsRetriesOverReverseConnections(t *testing.T) {
	for _, firewalled := range []string{"caller", "instance"} {
		for _, size := range []struct{ request, answer int }{{large, 1}, {5000, 1}, {1, large}, {1, 5000}} {
			simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
				p.blockIncoming(t, map[string]*member{"caller": p.near, "instance": p.far}[firewalled])
				serve(t, p.far, size.answer, 0)
				p.near.network.mtu.Store(1400)
				p.far.network.mtu.Store(1400)
				began := time.Now()
				err := p.call(size.request)
				if _, ok := errors.AsType[*Hole](err); !ok || time.Since(began) > 40*time.Second {
					t.Errorf("firewall at the %s, sizes %v: after %v: %v", firewalled, size, time.Since(began), err)
				}
			})
		}
	}
}

func TestGuardLetsAHealthyInstanceAnswer(t *testing.T) {
	simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
		serve(t, p.far, large, 0)
		p.far.network.mtu.Store(1400)
		result := make(chan error, 1)
		go func() { result <- p.call(1) }()
		serve(t, startMember(p.lan, "healthy"), large, 20*time.Second)
		if err := <-result; err != nil {
			t.Error(err)
		}
		p.wantWarnings(t, 1)
	})
}

func TestGuardLeavesOtherDelaysAlone(t *testing.T) {
	outage := func(d time.Duration) func(*pair) {
		return func(p *pair) {
			p.lan.Partition(p.near.Host)
			pass(d)
			p.lan.Heal()
		}
	}
	for _, c := range []struct {
		name    string
		link    zyretest.Link
		size    int
		handler time.Duration
		fault   func(*pair)
	}{
		{"slow link", slowLink, 4 * large, 0, func(*pair) {}},
		{"short outage", zyretest.Link{}, large, time.Second, outage(22 * time.Second)},
		{"short outage on a slow link", slowLink, large, 0, outage(15 * time.Second)},
		{"outage that ends the session", zyretest.Link{}, large, time.Second, outage(time.Minute)},
		{"outage in one direction", zyretest.Link{}, large, time.Second, func(p *pair) {
			p.lan.Cut(p.far.Host, p.near.Host)
			pass(22 * time.Second)
			p.lan.Heal()
		}},
		{"slow handler behind a hole", zyretest.Link{}, 1, 5 * time.Minute, func(p *pair) { p.near.network.mtu.Store(1400) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulatePair(t, 1, c.link, func(t *testing.T, p *pair) {
				serve(t, p.far, c.size, c.handler)
				result := make(chan error, 1)
				go func() { result <- p.call(c.size) }()
				pass(100 * time.Millisecond)
				c.fault(p)
				if err := <-result; err != nil {
					t.Error(err)
				}
				p.wantWarnings(t, 0)
			})
		})
	}
}

func TestWatchOfAHealthyNodeSendsNothing(t *testing.T) {
	simulatePair(t, 1, zyretest.Link{}, func(t *testing.T, p *pair) {
		dials := p.near.network.dials.Load()
		p.watch.Suspect(p.peer) // no socket retransmits
		pass(5 * time.Minute)
		p.far.Stop()
		pass(time.Minute)
		if n := p.near.network.dials.Load() - dials; n != 0 {
			t.Errorf("%d probes", n)
		}
	})
}
