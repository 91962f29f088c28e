package zyre_test

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// flushMesh has a sender, and two receivers that are in the group, and subscribe to the topic, of their name.
type flushMesh struct {
	*testing.T
	lan          *zyretest.LAN
	ann, bob, cy *topicHost
}

func withFlushMesh(t *testing.T, test func(m *flushMesh)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := &flushMesh{T: t, lan: lan, ann: addTopicHost(lan, "ann", zyre.Config{Discard: true})}
		m.bob = addTopicHost(lan, "bob", zyre.Config{Discard: true, Groups: []string{"bob"}})
		m.cy = addTopicHost(lan, "cy", zyre.Config{Discard: true, Groups: []string{"cy"}})
		m.bob.subscribe(t, "bob/#")
		m.cy.subscribe(t, "cy/#")
		test(m)
	})
}

func (m *flushMesh) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m *flushMesh) whisper(to *topicHost, text string) {
	m.Helper()
	m.must(m.ann.Whisper(m.Context(), to.ID(), []byte(text)))
}

func (m *flushMesh) learnFilters() { m.must(m.ann.WaitSubscribers(m.Context(), "bob", 1)) }

// flush starts a Flush.
func (m *flushMesh) flush(timeout time.Duration) <-chan error {
	result := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(m.Context(), timeout)
		defer cancel()
		result <- m.ann.Flush(ctx)
	}()
	time.Sleep(time.Microsecond)
	return result
}

// wantLoss checks that err reports a loss at exactly these peers.
func (m *flushMesh) wantLoss(err error, names ...string) {
	m.Helper()
	if !errors.Is(err, zyre.ErrUnconfirmed) {
		m.Fatalf("got %v, want ErrUnconfirmed", err)
	}
	for _, name := range names {
		if !strings.Contains(err.Error(), strconv.Quote(name)) {
			m.Errorf("%q does not name %s", err, name)
		}
	}
	if strings.Count(err.Error(), `"`) != 2*len(names) {
		m.Errorf("%q should name only %v", err, names)
	}
}

// waysToSend send to bob. The bursts leave messages in front of the node's queue.
var waysToSend = map[string]func(m *flushMesh){
	"whisper": func(m *flushMesh) { m.whisper(m.bob, "x") },
	"batch": func(m *flushMesh) {
		_, err := m.ann.WhisperBatch(m.Context(), m.bob.ID(), [][]byte{[]byte("x")}, [][]byte{[]byte("ZSV1 STOP 1")})
		m.must(err)
	},
	"behind a layer's message": func(m *flushMesh) {
		m.whisper(m.bob, "ZSV1 STOP 1")
		m.whisper(m.bob, "x")
	},
	"shout": func(m *flushMesh) { m.must(m.ann.Shout(m.Context(), "bob")) },
	"latest": func(m *flushMesh) {
		for key := range 100 {
			m.must(m.ann.ShoutLatest("bob", strconv.Itoa(key), make([]byte, 2000)))
		}
	},
	"first publication": func(m *flushMesh) { m.ann.publish(m.T, "bob", "x") },
	"publications": func(m *flushMesh) {
		for range 100 {
			m.must(m.ann.Publish(m.Context(), "bob", make([]byte, 1000)))
		}
	},
	"retained": func(m *flushMesh) {
		for key := range 100 {
			m.must(m.ann.PublishRetained("bob/"+strconv.Itoa(key), make([]byte, 2000)))
		}
	},
}

func forEachWayToSend(t *testing.T, test func(m *flushMesh, send func())) {
	for name, send := range waysToSend {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withFlushMesh(t, func(m *flushMesh) {
				if name != "first publication" {
					m.learnFilters()
					time.Sleep(time.Second)
				}
				test(m, func() { send(m) })
			})
		})
	}
}

func TestFlushWaitsThroughAnOutage(t *testing.T) {
	forEachWayToSend(t, func(m *flushMesh, send func()) {
		m.lan.Partition(m.bob.host)
		send()
		if err := <-m.flush(8 * time.Second); err != context.DeadlineExceeded {
			m.Fatalf("during the outage: got %v, want only the context's error", err)
		}
		m.lan.Heal()
		m.must(<-m.flush(time.Minute))
		m.bob.host.PowerOff()
		time.Sleep(time.Minute)
		if lost := m.ann.Stats().Lost; lost > 0 {
			m.Errorf("%d messages were still unacknowledged", lost)
		}
		m.must(<-m.flush(time.Minute))
	})
}

func TestAnOutageLongerThanSlowPeerDoesNotFailFlush(t *testing.T) {
	forEachWayToSend(t, func(m *flushMesh, send func()) {
		m.lan.Partition(m.bob.host)
		send()
		result := m.flush(time.Minute)
		time.Sleep(20 * time.Second)
		m.lan.Heal()
		m.must(<-result)
	})
}

// The messages fit in the socket buffers, or wait for a window, so no queue stalls, and the session goes on.
func TestFlushGivesUpOnAReaderThatHasStopped(t *testing.T) {
	for _, name := range []string{"whisper", "latest", "retained"} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				m := &flushMesh{T: t, lan: lan, ann: addTopicHost(lan, "ann", zyre.Config{Discard: true})}
				m.bob = addTopicHost(lan, "bob", zyre.Config{Groups: []string{"bob"}, Limits: zyre.Limits{EventMsgs: 4}})
				m.bob.subscribe(t, "bob/#")
				m.learnFilters()
				for range 100 {
					m.whisper(m.bob, strings.Repeat("x", 1000))
				}
				time.Sleep(time.Second)
				waysToSend[name](m)
				m.wantLoss(<-m.flush(15*time.Second), "bob")
				if _, isConnected := m.ann.Peer(m.bob.ID()); !isConnected {
					t.Error("the session has ended")
				}
			})
		})
	}
}

func TestFlushWaitsForASlowReader(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := &flushMesh{T: t, lan: lan, ann: addTopicHost(lan, "ann", zyre.Config{Discard: true})}
		m.bob = addTopicHost(lan, "bob", zyre.Config{Limits: zyre.Limits{EventMsgs: 4}})
		for range 100 {
			m.whisper(m.bob, strings.Repeat("x", 1000))
		}
		time.Sleep(time.Second)
		m.whisper(m.bob, "x")
		result := m.flush(time.Hour)
		for range m.bob.Events(t.Context()) {
			select {
			case err := <-result:
				m.must(err)
				return
			case <-time.After(time.Second):
			}
		}
	})
}

func TestFlushReportsALossOnce(t *testing.T) {
	forEachWayToSend(t, func(m *flushMesh, send func()) {
		m.bob.host.PowerOff()
		send()
		first := m.flush(time.Minute)
		second := m.flush(time.Minute)
		m.wantLoss(<-first, "bob")
		m.wantLoss(<-second, "bob")
		m.must(<-m.flush(time.Minute))
	})
}

func TestFlushReportsAnEarlierLoss(t *testing.T) {
	forEachWayToSend(t, func(m *flushMesh, send func()) {
		m.bob.host.PowerOff()
		send()
		time.Sleep(time.Minute)
		m.wantLoss(<-m.flush(time.Minute), "bob")
		m.must(<-m.flush(time.Minute))
	})
}

func TestFlushIgnoresLaterMessages(t *testing.T) {
	forEachWayToSend(t, func(m *flushMesh, send func()) {
		m.lan.SetLink(m.ann.host, m.cy.host, zyretest.Link{Delay: 200 * time.Millisecond})
		m.lan.Partition(m.bob.host)
		m.whisper(m.cy, "x")
		result := m.flush(time.Second)
		send()
		m.must(<-result)
	})
}

func TestFlushLeavesTheLossOfALaterMessageToTheNext(t *testing.T) {
	withFlushMesh(t, func(m *flushMesh) {
		m.lan.Partition(m.cy.host)
		m.whisper(m.cy, "x")
		result := m.flush(time.Minute)
		m.bob.host.Kill()
		m.whisper(m.bob, "x")
		time.Sleep(3 * time.Second)
		m.lan.Heal()
		m.must(<-result)
		m.wantLoss(<-m.flush(time.Minute), "bob")
	})
}

func TestFlushEndsWhileAPublisherKeepsTheQueueFull(t *testing.T) {
	withFlushMesh(t, func(m *flushMesh) {
		m.learnFilters()
		m.lan.SetLink(m.ann.host, m.bob.host, zyretest.Link{Rate: 100_000, Delay: 10 * time.Millisecond})
		m.ann.publish(m.T, "bob", "first", "second", "third")
		result := m.flush(time.Second)
		m.ann.publishUntilBlocked(m.T, "bob")
		m.must(<-result)
		m.bob.host.Kill()
	})
}

func TestAFlushThatTimesOutClearsNothing(t *testing.T) {
	withFlushMesh(t, func(m *flushMesh) {
		m.bob.host.Kill()
		m.cy.host.PowerOff()
		m.whisper(m.bob, "x")
		m.whisper(m.cy, "x")
		for _, timeout := range []time.Duration{5 * time.Second, 0} {
			if err := <-m.flush(timeout); err != context.DeadlineExceeded {
				m.Fatalf("got %v, want only the context's error", err)
			}
		}
		m.wantLoss(<-m.flush(time.Minute), "bob", "cy")
	})
}

func TestFlushIgnoresTheMessagesOfLayers(t *testing.T) {
	withFlushMesh(t, func(m *flushMesh) {
		m.whisper(m.bob, "x")
		m.learnFilters()
		time.Sleep(time.Second)
		m.bob.host.PowerOff()
		for _, text := range []string{"ZSV1 CALL", "ZKV1 SET", "ZRST1 HAVE", "ZBR1 BUSY", "ZTOP1 FILTERS"} {
			m.whisper(m.bob, text)
			m.must(m.ann.ShoutLatest("bob", text, []byte(text+strings.Repeat(" ", 20_000))))
		}
		m.must(<-m.flush(time.Millisecond))
		time.Sleep(time.Minute)
		m.must(<-m.flush(time.Millisecond))
	})
}

func TestFlushTakesOneRoundTrip(t *testing.T) {
	withFlushMesh(t, func(m *flushMesh) {
		m.learnFilters()
		m.lan.SetLink(m.ann.host, m.bob.host, zyretest.Link{Delay: 5 * time.Millisecond})
		for range 10 {
			m.whisper(m.bob, "x")
			m.must(<-m.flush(15 * time.Millisecond))
			m.ann.publish(m.T, "bob", "x")
			m.must(<-m.flush(15 * time.Millisecond))
		}
	})
}

func TestFlushSucceedsBesideAMemberThatSendsNoFilters(t *testing.T) {
	withFlushMesh(t, func(m *flushMesh) {
		addTopicHost(m.lan, "mute", zyre.Config{Discard: true, Groups: []string{naming.TopicGroup}})
		for _, timeout := range []time.Duration{6 * time.Second, time.Second} {
			m.ann.publish(m.T, "bob", "x")
			m.must(<-m.flush(timeout))
		}
	})
}

func TestFlushDuringClose(t *testing.T) {
	forEachWayToSend(t, func(m *flushMesh, send func()) {
		m.lan.SetLink(m.ann.host, m.bob.host, zyretest.Link{Delay: 50 * time.Millisecond})
		send()
		result := m.flush(time.Minute)
		m.must(m.ann.Close(m.Context()))
		m.must(<-result)
		if err := m.ann.Flush(m.Context()); !errors.Is(err, zyre.ErrClosed) {
			m.Errorf("after Close: got %v, want ErrClosed", err)
		}
	})
}

func TestCloseReportsWhatItsContextDrops(t *testing.T) {
	for _, timeout := range []time.Duration{-1, 0, 2 * time.Second} {
		t.Run(timeout.String(), func(t *testing.T) {
			forEachWayToSend(t, func(m *flushMesh, send func()) {
				m.lan.Partition(m.bob.host)
				send()
				result := m.flush(time.Minute)
				ctx, cancel := context.WithCancel(m.Context())
				cancel()
				if timeout >= 0 {
					ctx, cancel = context.WithTimeout(m.Context(), timeout)
					defer cancel()
				}
				err := m.ann.Shutdown(ctx)
				if !errors.Is(err, ctx.Err()) || !errors.Is(err, zyre.ErrUnconfirmed) {
					m.Errorf("got %v, want %v and ErrUnconfirmed", err, ctx.Err())
				}
				if m.ann.Stats().Lost == 0 {
					m.Error("Stats counts no loss")
				}
				if err := <-result; !errors.Is(err, zyre.ErrClosed) || !errors.Is(err, zyre.ErrUnconfirmed) {
					m.Errorf("Flush returned %v, want ErrClosed and ErrUnconfirmed", err)
				}
			})
		})
	}
}

func TestStatsCountsEachMessageThatCloseDrops(t *testing.T) {
	for _, name := range []string{"latest", "publications", "retained"} {
		withFlushMesh(t, func(m *flushMesh) {
			m.learnFilters()
			time.Sleep(time.Second)
			m.lan.Partition(m.bob.host)
			waysToSend[name](m)
			ctx, cancel := context.WithTimeout(m.Context(), 0)
			defer cancel()
			if err := m.ann.Close(ctx); m.ann.Stats().Lost != 100 {
				m.Errorf("%s: Stats.Lost is %d after %v, want 100", name, m.ann.Stats().Lost, err)
			}
		})
	}
}

func TestCloseReturnsTheBareErrorOfItsContextIfItDropsNothing(t *testing.T) {
	// A deadline that has already passed counts as a cancellation, which is not an error.
	for timeout, want := range map[time.Duration]error{time.Millisecond: context.DeadlineExceeded, 0: nil} {
		withFlushMesh(t, func(m *flushMesh) {
			m.whisper(m.bob, "x")
			m.must(<-m.flush(time.Second))
			m.lan.Partition(m.bob.host)
			ctx, cancel := context.WithTimeout(m.Context(), timeout)
			defer cancel()
			if err := m.ann.Close(ctx); err != want || m.ann.Stats().Lost > 0 {
				m.Errorf("got %v and %d lost messages, want %v and none", err, m.ann.Stats().Lost, want)
			}
		})
	}
}

func TestFlushFailsInACallback(t *testing.T) {
	withFlushMesh(t, func(m *flushMesh) {
		result := make(chan error, 1)
		_, err := m.bob.Handle("x", func(*zyre.Event) { result <- m.bob.Flush(m.Context()) })
		m.must(err)
		m.whisper(m.bob, "x")
		if err := <-result; !errors.Is(err, zyre.ErrInCallback) {
			m.Errorf("got %v, want ErrInCallback", err)
		}
	})
}
