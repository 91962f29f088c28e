package patterns

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// Each worker runs one job at a time, so two jobs run on different nodes.
func TestLoadBalancing(t *testing.T) {
	ctx, m := start(t, 3)
	busy := make(chan bool)
	for _, worker := range m[1:] {
		offer(t, worker, "job", func(*service.Request) (string, error) {
			select {
			case busy <- true: // both jobs must run at the same time
			case <-busy:
			}
			return "done", nil
		}, service.Parallel(1), service.Waiting(0))
	}
	results := make(chan error)
	for range 2 {
		go func() { _, err := m[0].Call(ctx, "job", nil); results <- err }()
	}
	check.NoError(t, errors.Join(<-results, <-results))
}

// An answer arrives in pieces while the handler is still running.
func TestAsynchronousClientServer(t *testing.T) {
	ctx, m := start(t, 2)
	offer(t, m[1], "count", func(r *service.Request) (string, error) {
		return "three", r.Send(ctx, []byte("one"), []byte("two"))
	})
	var pieces []string
	for piece, err := range m[0].Stream(ctx, "count", nil) {
		check.NoError(t, err)
		pieces = append(pieces, string(piece))
	}
	want(t, strings.Join(pieces, " "), "one two three")
}

// A call goes to another site if no node of its own site offers the service.
func TestInterBrokerRouting(t *testing.T) {
	hub, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, NoLog: true})
	check.NoError(t, err)
	hub.Start()
	t.Cleanup(func() { hub.Shutdown(); hub.WaitForShutdown() })
	_, berlin := start(t, 2)
	ctx, hamburg := start(t, 1)
	offer(t, berlin[0], "print", func(*service.Request) (string, error) { return "printed in Berlin", nil })
	for _, cfg := range []bridge.Config{{Site: "berlin", Export: []string{"print"}}, {Site: "hamburg", Import: []string{"print"}}} {
		peer := map[string]*zyre.Node{"berlin": berlin[0].Node(), "hamburg": hamburg[0].Node()}[cfg.Site]
		cfg.URL = hub.ClientURL()
		br, err := bridge.Connect(ctx, zyretest.Start(t, zyre.Config{}, peer), cfg)
		check.NoError(t, err)
		t.Cleanup(func() { _ = br.Close(context.Background()) }) // no call is in progress
	}
	answer, err := hamburg[0].Call(ctx, "print", nil)
	check.NoError(t, err)
	want(t, string(answer), "printed in Berlin")
}

// The caller gives up after a while and retries, as the first answer never arrives.
func TestLazyPirate(t *testing.T) {
	ctx, m := start(t, 2)
	asked := 0
	_, err := m[1].Serve("slow", func(ctx context.Context, _ *service.Request) ([]byte, error) {
		if asked++; asked == 1 {
			<-ctx.Done()
		}
		return []byte("late"), ctx.Err()
	}, service.Parallel(1))
	check.NoError(t, err)
	for tries := 1; ; tries++ {
		short, cancel := context.WithTimeout(ctx, 200*time.Millisecond<<tries)
		answer, err := m[0].Call(short, "slow", nil)
		cancel()
		if err == nil {
			want(t, string(answer), "late")
			want(t, tries > 1, true)
			return
		}
		check.NoError(t, ctx.Err())
	}
}

// Several nodes offer one service, which is available as long as one of them runs.
func TestSimplePirate(t *testing.T) {
	ctx, m := start(t, 3)
	for _, worker := range m[1:] {
		offer(t, worker, "upper", func(r *service.Request) (string, error) { return strings.ToUpper(string(r.Body)), nil })
	}
	check.NoError(t, m[1].Node().Close(ctx))
	answer, err := m[0].Call(ctx, "upper", []byte("hello"), service.Idempotent())
	check.NoError(t, err)
	want(t, string(answer), "HELLO")
}

// A worker disappears during a job, and another one repeats it.
func TestParanoidPirate(t *testing.T) {
	ctx, m := start(t, 3)
	vanished := false
	for _, worker := range m[1:] {
		offer(t, worker, "job", func(*service.Request) (string, error) {
			if !vanished {
				vanished = true
				return "", worker.Node().Close(ctx)
			}
			return "done", nil
		})
	}
	answer, err := m[0].Call(ctx, "job", nil, service.Idempotent())
	check.NoError(t, err)
	want(t, string(answer), "done")
}

// Callers need only the name of a service, not the nodes that offer it.
func TestMajordomo(t *testing.T) {
	ctx, m := start(t, 3)
	offer(t, m[1], "coffee", func(*service.Request) (string, error) { return "a cup", nil })
	offer(t, m[2], "tea", func(*service.Request) (string, error) { return "a pot", nil })
	answer, err := m[0].Call(ctx, "tea", nil)
	check.NoError(t, err)
	want(t, string(answer), "a pot")
}

// Callers can list the nodes that offer a service, and their descriptions of it.
func TestServiceDiscovery(t *testing.T) {
	_, m := start(t, 2)
	offer(t, m[1], "print", func(*service.Request) (string, error) { return "", nil }, service.Version("2.1.0"))
	zyretest.Wait(t, func() bool { return len(m[0].Instances("print")) == 1 }, "nobody prints")
	want(t, m[0].Instances("print")[0].Version, "2.1.0")
}

// Calls that are repeated with the same key run once.
func TestIdempotentServices(t *testing.T) {
	ctx, m := start(t, 2)
	balance := 0
	offer(t, m[1], "deposit", func(*service.Request) (string, error) { balance += 10; return "ok", nil })
	for range 3 {
		_, err := m[0].Call(ctx, "deposit", nil, service.Key("4f1d0e6cba5f93e2"))
		check.NoError(t, err)
	}
	want(t, balance, 10)
}

// A letter waits on disk until its receiver is available.
func TestTitanic(t *testing.T) {
	ctx, m := start(t, 2)
	from, err := letters.Open(m[0], filepath.Join(t.TempDir(), "letters.db"), letters.Options{})
	check.NoError(t, err)
	defer from.Close(ctx)
	key, err := from.Post(ctx, letters.Letter{Service: "dinner", Body: []byte("at eight?")})
	check.NoError(t, err)
	to, err := letters.Open(m[1], filepath.Join(t.TempDir(), "letters.db"), letters.Options{}) // much later
	check.NoError(t, err)
	defer to.Close(ctx)
	check.NoError(t, to.Receive("dinner", func(context.Context, *letters.Delivery) ([]byte, error) { return []byte("yes"), nil }))
	answer, err := from.Answer(ctx, key)
	check.NoError(t, err)
	want(t, string(answer), "yes")
}

// Two nodes compete for the active role, and three voters grant it to one at a time. When the
// active node fails, the other one takes over.
func TestBinaryStar(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx := t.Context()
		opts := lease.Options{}
		for _, name := range []string{"voter1", "voter2", "voter3"} {
			_, voter := addHost(t, lan, name)
			v, err := lease.Vote(voter, "primary", filepath.Join(t.TempDir(), "primary.lease"))
			check.NoError(t, err)
			defer v.Close(ctx)
			opts.Voters = append(opts.Voters, voter.Node().ID())
		}
		type role struct {
			host *zyretest.Host
			term *lease.Term
			err  error
		}
		active := make(chan role, 2)
		for _, name := range []string{"ann", "bob"} {
			host, m := addHost(t, lan, name)
			l, err := lease.Open(m, "primary", opts)
			check.NoError(t, err)
			defer l.Close(ctx)
			go func() {
				term, err := l.Hold(ctx)
				active <- role{host, term, err}
			}()
		}
		primary := <-active
		check.NoError(t, primary.err)
		select {
		case <-active:
			t.Fatal("both nodes are active")
		case <-time.After(time.Minute): // in virtual time
		}
		lan.Partition(primary.host)
		backup := <-active
		check.NoError(t, backup.err)
		want(t, primary.term.Context().Err() != nil, true) // it was told to stop first
		want(t, backup.term.Epoch() > primary.term.Epoch(), true)
	})
}

// The caller asks all nodes that offer the service and uses the first answer.
func TestFreelance(t *testing.T) {
	ctx, m := start(t, 3)
	for _, clock := range m[1:] {
		offer(t, clock, "time", func(*service.Request) (string, error) { return "noon", nil })
	}
	zyretest.Wait(t, func() bool { return len(m[0].Instances("time")) == 2 }, "two clocks")
	for answer, err := range m[0].CallAll(ctx, "time", nil) {
		check.NoError(t, err)
		want(t, string(answer.Body), "noon")
		return
	}
	t.Error("no clock has answered")
}

// Nodes send PINGs to silent peers, so each knows which peers are alive even when no
// application sends anything.
func TestHeartbeating(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{Evasive: 50 * time.Millisecond})
	quiet := zyretest.Start(t, zyre.Config{}, node)
	before, _ := node.Peer(quiet.ID())
	zyretest.Wait(t, func() bool {
		now, _ := node.Peer(quiet.ID())
		return now.LastSeen.After(before.LastSeen)
	}, "the peer has not answered")
}
