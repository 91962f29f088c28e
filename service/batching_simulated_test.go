package service

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/zyre"
)

// On a busy node, some goroutine is always ready.
func TestAnOutboxDoesNotWaitForGoroutinesThatBecameReadyLater(t *testing.T) {
	withLoneMesh(t, func(t *testing.T, m *Mesh) {
		o := new(outbox)
		isQueued := func(step func()) bool {
			m.mu.Lock()
			step()
			m.mu.Unlock()
			synctest.Wait()
			m.mu.Lock()
			defer m.mu.Unlock()
			return o.busy
		}
		send := func() {
			m.batching.readied += 2
			o = m.outboxOf(zyre.ID{1})
			if err := m.send(t.Context(), firstMessage(t, m, o.peer, "")); err != nil {
				t.Error(err)
			}
		}
		for i, step := range []func(){send, send, m.noteResumed} {
			if !isQueued(step) {
				t.Fatalf("step %d flushed the outbox, although a goroutine has not had its turn", i)
			}
		}
		if isQueued(m.noteResumed) {
			t.Error("the outbox waits for goroutines that became ready after its first message")
		}
	})
}

// Otherwise, a loop body that blocks would hold back the messages of all other calls.
func TestAStreamWhoseLoopIsBusyDoesNotCountAsReady(t *testing.T) {
	withLoneMesh(t, func(t *testing.T, m *Mesh) {
		second := make(chan struct{})
		_, err := m.Serve("feed", func(ctx context.Context, r *Request) ([]byte, error) {
			err := r.Send(ctx, []byte("first"))
			<-second
			return []byte("second"), err
		})
		if err != nil {
			t.Fatal(err)
		}
		for piece, err := range m.Stream(t.Context(), "feed", nil) {
			if err != nil {
				t.Fatal(err)
			}
			if string(piece) == "first" {
				close(second)
			}
			synctest.Wait()
			m.mu.Lock()
			if b := m.batching; b.readied != b.resumed {
				t.Errorf("during %q, %d goroutines became ready, but %d have run", piece, b.readied, b.resumed)
			}
			m.mu.Unlock()
		}
	})
}

func TestAShoutAmongCallsIsSkipped(t *testing.T) {
	withLoneMesh(t, func(t *testing.T, m *Mesh) {
		bodies := make(chan string, 2)
		_, err := m.Serve("pay", func(_ context.Context, r *Request) ([]byte, error) {
			bodies <- string(r.Body)
			return nil, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		m.receive([]zyre.Event{
			{Kind: zyre.Shout, Peer: zyre.ID{1}, Frames: [][]byte{[]byte("ZSV1 CALL c-1 pay\n\nshouted")}},
			{Kind: zyre.Whisper, Peer: zyre.ID{1}, Frames: [][]byte{[]byte("ZSV1 CALL c-2 pay\n\nwhispered")}},
		})
		synctest.Wait()
		if len(bodies) != 1 {
			t.Fatalf("%d calls have run, want 1", len(bodies))
		}
		if got := <-bodies; got != "whispered" {
			t.Errorf("the %s call has run, want the whispered one", got)
		}
	})
}
