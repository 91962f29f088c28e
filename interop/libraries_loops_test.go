//go:build interop

package interop

import (
	"strconv"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/plainloop"
	"github.com/zyremesh/go-zyre/zyre"
)

// The library is the client of each pattern, and also sends from its event loop.
func TestLibrariesWithPlainLoops(t *testing.T) {
	// pyre disconnects a peer for which 3000 messages are queued, including HELLO and the answers to PING.
	// The large messages still add up to 181 MiB.
	const count = 2900
	for _, p := range plainloop.Patterns {
		for _, size := range []int{100, 64 << 10} {
			t.Run(p.Name+"/"+strconv.Itoa(size), func(t *testing.T) {
				for _, library := range libraries[1:] { // the stand-in cannot read while it sends
					t.Run(library.name, func(t *testing.T) { runPlainLoops(t, library.load(t), p, count, size) })
				}
			})
		}
	}
}

func runPlainLoops(t *testing.T, client *libraryNode, p plainloop.Pattern, count, size int) {
	ctx := within(t, stepTimeout)
	start := func(name string, groups ...string) *plainloop.Loop {
		node := check.Must(zyre.Start(ctx, zyre.Config{Name: name, Groups: groups, Interface: iface}))
		l := &plainloop.Loop{Pattern: p, Node: node, Count: count, Size: size}
		var running sync.WaitGroup
		running.Go(func() { l.Run(ctx) })
		t.Cleanup(func() {
			_ = node.Close(t.Context())
			running.Wait()
		})
		return l
	}
	sink := start(plainloop.Sink)
	server := start(plainloop.Server, plainloop.Group)
	check.Must(server.Node.WaitPeer(ctx, plainloop.Sink))

	client.do("burst", "count", strconv.Itoa(count), "size", strconv.Itoa(size), "shouts", strconv.FormatBool(p.Shouts))
	if p.Forwards {
		check.Eventually(t, "all messages at the sink", func() bool { return sink.Received.Load() == int64(count) })
	} else {
		client.await(ctx, "answered")
	}
	check.Eventually(t, "all messages at the server", func() bool { return server.Received.Load() == int64(count) })
	check.Equal(t, "exits", server.Exits.Load(), 0)
}
