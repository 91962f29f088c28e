package service

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// withLoneMesh runs test in virtual time, with the Mesh of a node that has no peers.
func withLoneMesh(t *testing.T, test func(*testing.T, *Mesh)) {
	t.Helper()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ready := make(chan *Mesh, 1)
		lan.Host("ann", func(ctx context.Context, _ string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true})
			if err != nil {
				return err
			}
			defer node.Shutdown(ctx)
			m, err := Of(node)
			if err != nil {
				return err
			}
			ready <- m
			<-ctx.Done()
			return nil
		})
		test(t, <-ready)
	})
}

// flushAndGiveUp flushes o for a sender whose context has ended. The caller must hold mu, which
// keeps the next flush from starting.
func flushAndGiveUp(m *Mesh, o *outbox) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	m.flush(ctx, o)
}

// firstMessage starts a call to peer, and returns its CALL. The caller must hold mu.
func firstMessage(t *testing.T, m *Mesh, peer zyre.ID, body string) engine.Message {
	t.Helper()
	m.engine.Joined(peer, "pay")
	c, err := m.engine.Call(engine.Request{Name: "pay", Body: []byte(body), NoWait: true})
	if err != nil {
		t.Error(err)
		return engine.Message{}
	}
	msg, _ := m.engine.Pull(m.clock.Now(), c)
	return msg
}

func TestAMessageThatIsQueuedAgainKeepsItsBuffer(t *testing.T) {
	withLoneMesh(t, func(t *testing.T, m *Mesh) {
		m.mu.Lock()
		defer m.mu.Unlock()
		o := m.outboxOf(zyre.ID{1})
		msg := firstMessage(t, m, o.peer, "to bob")
		want := string(msg.Data)
		m.put(o, msg, maxBatched)
		flushAndGiveUp(m, o)
		firstMessage(t, m, o.peer, "to eve")
		if len(o.batched) != 1 {
			t.Fatalf("%d messages are queued, want the unsent one", len(o.batched))
		}
		if got := string(o.batched[0].Data); got != want {
			t.Errorf("the queued message has become %q, want %q", got, want)
		}
	})
}

// Close waits for outboxes in this way.
func TestAWaiterIsWokenByTheFlushAfterOneThatGaveUp(t *testing.T) {
	withLoneMesh(t, func(t *testing.T, m *Mesh) {
		m.mu.Lock()
		o := m.outboxOf(zyre.ID{1})
		m.put(o, firstMessage(t, m, o.peer, ""), maxBatched)
		m.mu.Unlock()
		flushed := make(chan bool, 1)
		go func() { flushed <- m.flushed(t.Context(), func(*outbox) bool { return true }) }()
		synctest.Wait()
		m.mu.Lock()
		flushAndGiveUp(m, o)
		m.mu.Unlock()
		synctest.Wait()
		if len(flushed) == 0 {
			t.Error("the waiter still waits, although the outbox is empty")
		}
	})
}

// A Send in another goroutine can outlive its handler, and must not reach a later call.
func TestTheRunOfAHandlerThatHasSentIsNotReused(t *testing.T) {
	withLoneMesh(t, func(t *testing.T, m *Mesh) {
		runs := make(chan *engine.Run, 2)
		_, err := m.Serve("feed", func(ctx context.Context, r *Request) ([]byte, error) {
			runs <- r.exec.engineRun
			return nil, r.Send(ctx, []byte("piece"))
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, message := range []string{"ZSV1 CALL c-1 feed\n\n", "ZSV1 CALL c-2 feed\n\n"} {
			m.do(func(e *engine.Engine, now mono.Time) { e.Receive(now, zyre.ID{1}, []byte(message)) })
			synctest.Wait()
		}
		if first, second := <-runs, <-runs; first == second {
			t.Error("the second call has the run of the first")
		}
	})
}
