package zyre_test

import (
	"cmp"
	"context"
	"errors"
	"log"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/plainloop"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	loopBlock = 1 << 16
	// withoutReserve is the most that the event queue holds with loopLimits: its limit, and one read.
	withoutReserve = 1<<20 + 2*loopBlock
)

// whisperBlocks waits for the peer with a name, and sends it up to count messages of loopBlock bytes.
func whisperBlocks(ctx context.Context, node *zyre.Node, name string, count int) error {
	peer, err := node.WaitPeer(ctx, name)
	for body := make([]byte, loopBlock); err == nil && count > 0; count-- {
		err = node.Whisper(ctx, peer.ID, body)
	}
	return err
}

// addFlooder starts a node that floods the peer with a name, and receives nothing.
func addFlooder(lan *zyretest.LAN, name, to string) *zyre.Node {
	node, _ := addLoopNode(lan, zyre.Config{Name: name, Logger: silentLogger}, func(ctx context.Context, node *zyre.Node) {
		_ = whisperBlocks(ctx, node, to, 1000)
	})
	return node
}

func wantQueued(t *testing.T, node *zyre.Node, least, most int) {
	t.Helper()
	if got := node.Stats().EventBytes; got < least || got > most {
		t.Errorf("%s has queued %d bytes, want %d to %d", node.Name(), got, least, most)
	}
}

func TestABlockedSendReadsNothingFromOtherPeers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addLoopNode(lan, zyre.Config{Name: "stuck", Logger: silentLogger}, nil)
		forwarder := addFlooder(lan, "forwarder", "stuck")
		addFlooder(lan, "source", "forwarder")
		time.Sleep(8 * time.Second)
		wantQueued(t, forwarder, 1<<20, withoutReserve)
	})
}

func TestABlockedSendUsesTheReserveAfterASecond(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addFlooder(lan, "ann", "bob")
		addFlooder(lan, "bob", "ann")
		time.Sleep(950 * time.Millisecond)
		wantQueued(t, ann, 1<<20, withoutReserve)
		time.Sleep(2 * time.Second)
		wantQueued(t, ann, loopBytes-2*loopBlock, loopBytes)
	})
}

func TestAnApplicationThatReceivesNeedsNoReserve(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addFlooder(lan, "ann", "bob")
		addFlooder(lan, "bob", "ann")
		for range 10 {
			time.Sleep(800 * time.Millisecond)
			wantQueued(t, ann, 1, withoutReserve)
			check.Must(ann.Recv(t.Context()))
		}
	})
}

// Two nodes send each other a burst, and perhaps wait in another call, before they receive anything.
func TestMutualBurstsArrive(t *testing.T) {
	publish := func(ctx context.Context, node *zyre.Node) (err error) {
		for i := 0; i < 100 && err == nil; i++ {
			err = node.Publish(ctx, node.Name(), make([]byte, loopBlock))
		}
		return err
	}
	for name, c := range map[string]struct {
		count int
		then  func(context.Context, *zyre.Node) error
		link  zyretest.Link
	}{
		"before Flush":   {count: 30, then: func(ctx context.Context, node *zyre.Node) error { return node.Flush(ctx) }},
		"before Publish": {count: 30, then: publish},
		// No single send waits for a second, and filling the reserve takes longer than SlowPeer.
		"on a slow link": {count: 60, link: zyretest.Link{Rate: 100_000}},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				var received atomic.Int64
				add := func(name, to string) *zyretest.Host {
					_, host := addLoopNode(lan, zyre.Config{Name: name, Logger: silentLogger}, func(ctx context.Context, node *zyre.Node) {
						check.Must(service.Of(node))
						check.Must(node.Subscribe(to))
						err := node.WaitSubscribers(ctx, name, 1)
						time.Sleep(time.Second)
						err = cmp.Or(err, whisperBlocks(ctx, node, to, c.count))
						if err == nil && c.then != nil {
							err = c.then(ctx, node)
						}
						if err != nil {
							t.Errorf("%s: %v", name, err)
						}
						for ev := range node.Events(ctx) {
							if ev.Kind == zyre.Whisper {
								received.Add(1)
							}
						}
					})
					return host
				}
				ann, bob := add("ann", "bob"), add("bob", "ann")
				lan.SetLink(ann, bob, c.link)
				lan.SetLink(bob, ann, c.link)
				time.Sleep(time.Minute)
				check.Equal(t, "whispers", received.Load(), int64(2*c.count))
			})
		})
	}
}

func TestTheReserveEndsWithTheBurst(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const count = loopBytes / loopBlock
		add := func(name, to string) *zyre.Node {
			node, _ := addLoopNode(lan, zyre.Config{Name: name, Logger: silentLogger}, func(ctx context.Context, node *zyre.Node) {
				_ = whisperBlocks(ctx, node, to, count)
				for range count {
					_, _ = node.Recv(ctx)
				}
			})
			return node
		}
		ann := add("ann", "bob")
		bob := add("bob", "ann")
		time.Sleep(5 * time.Second)
		check.NoError(t, whisperBlocks(t.Context(), bob, "ann", 30))
		time.Sleep(5 * time.Second)
		wantQueued(t, ann, 1<<20, withoutReserve)
	})
}

func TestOnlyAnExhaustedReserveWarnsWithoutALogger(t *testing.T) {
	for count, want := range map[int]int{60: 0, 200: 2} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			standard := make(lines, 100)
			defer log.SetOutput(log.Writer())
			log.SetOutput(standard) // where slog.Default writes
			startLoops(lan, zyre.Config{}, plainloop.Pattern{Greets: true}, count, loopBlock)
			time.Sleep(time.Minute)
			check.Equal(t, "there are warnings", len(standard) > 0, want > 0)
			remedies := 0
			for len(standard) > 0 {
				if line := <-standard; strings.Contains(line, "different goroutines") {
					remedies++
				} else if !strings.Contains(line, "has stopped reading") {
					t.Errorf("unexpected warning: %s", line)
				}
			}
			check.Equal(t, "warnings with the remedy", remedies, want)
		})
	}
}

// The client reconnects while the server still has its earlier requests to answer.
func TestAClientThatNeverReadsBlocksAServerOnlyOnce(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var exits atomic.Int64
		refused := 0
		server, _ := addLoopNode(lan, zyre.Config{Name: "server", Logger: silentLogger}, func(ctx context.Context, node *zyre.Node) {
			for ev := range node.Events(ctx) {
				if ev.Kind == zyre.Exit {
					exits.Add(1)
				}
				if ev.Kind == zyre.Whisper && node.Whisper(ctx, ev.Peer, ev.Frames...) != nil {
					_, _ = node.WaitPeer(ctx, "deaf")
					time.Sleep(10 * time.Millisecond) // the network takes what it can
					if refused++; refused == 10 {
						wantLayerToWait(t, node, ev.Peer)
					}
				}
			}
		})
		addFlooder(lan, "deaf", "server")
		time.Sleep(19 * time.Second)
		check.Equal(t, "exits that the loop has reached", exits.Load(), 1)
		check.Equal(t, "unread events", server.Stats().Events, 0)

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := whisperBlocks(ctx, server, "deaf", 100); !errors.Is(err, zyre.ErrSlowPeer) {
			t.Errorf("a whisper in the new session returns %v, want backpressure", err)
		}
	})
}

func TestARingOfBlockedLoopsIsReported(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		own := make(lines, 100)
		cfg := zyre.Config{Name: "ann", Logger: slog.New(slog.NewTextHandler(own, nil)), SlowPeer: 5 * time.Second}
		addLoopNode(lan, cfg, func(ctx context.Context, node *zyre.Node) { _ = whisperBlocks(ctx, node, "bob", 1000) })
		addFlooder(lan, "bob", "carol")
		addFlooder(lan, "carol", "ann")
		time.Sleep(9 * time.Second)
		warnings := 0
		for len(own) > 0 {
			warnings += strings.Count(<-own, "different goroutines")
		}
		check.Equal(t, "warnings with the remedy", warnings, 1)
	})
}

func wantLayerToWait(t *testing.T, node *zyre.Node, peer zyre.ID) {
	defer check.Must(node.Handle("LAYER", func(*zyre.Event) {}))()
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if err := node.Whisper(ctx, peer, []byte("LAYER"), make([]byte, 8*loopBlock)); !errors.Is(err, zyre.ErrSlowPeer) {
		t.Errorf("a layer's whisper returns %v, want backpressure", err)
	}
}
