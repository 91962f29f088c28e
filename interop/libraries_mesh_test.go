//go:build interop

package interop

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// beforeExpiry is less than the time after which any of the implementations drops a silent peer.
const beforeExpiry = 20 * time.Second

func TestLibrariesSeeNamesAndHeaders(t *testing.T) {
	withEachLibrary(t, func(t *testing.T, peer *libraryNode) {
		ctx := within(t, stepTimeout)
		peer.do("header", "name", "X-ROLE", "value", "sensor")
		peer.start(ctx)
		us := startOurs(t, zyre.Config{Name: "küche", Headers: map[string]string{"X-ROOM": "büro"}})
		ours, theirs := peer.meet(ctx, us)
		if ours.Name != libraryName || ours.Headers["X-ROLE"] != "sensor" || !strings.HasPrefix(ours.Endpoint, "tcp://"+thereAddr+":") {
			t.Errorf("our node reports %+v", ours)
		}
		if theirs.Name != "küche" || theirs.Headers["X-ROOM"] != "büro" || !slices.Contains(us.Endpoints(), theirs.Endpoint) {
			t.Errorf("the peer reports %+v", theirs)
		}
	})
}

func TestLibrariesExchangeGroupsAndMessages(t *testing.T) {
	messages := [][][]byte{
		{[]byte("grüß dich")},
		{{0, 0xFF, '\n'}, {}, []byte("third frame")},
		{bulk(nil, 1, 1<<20)},
	}
	withEachLibrary(t, func(t *testing.T, peer *libraryNode) {
		ctx := within(t, stepTimeout)
		us := startOurs(t, zyre.Config{Groups: []string{"EARLY"}})
		peer.do("join", "group", "EARLY")
		peer.start(ctx)
		peer.meet(ctx, us)
		check.NoError(t, us.Join("LATE"))
		peer.do("join", "group", "LATE")

		// The first group is announced in HELLO, and the second by JOIN.
		for _, group := range []string{"EARLY", "LATE"} {
			us.await(ctx, zyre.Join, peer.id, inGroup(group))
			peer.await(ctx, "JOIN", sees(us), of(group))
			for _, frames := range messages {
				peer.shoutsBothWays(ctx, us, group, frames...)
			}
			check.NoError(t, us.Leave(group))
			peer.await(ctx, "LEAVE", sees(us), of(group))
			peer.do("leave", "group", group)
			us.await(ctx, zyre.Leave, peer.id, inGroup(group))
		}
		for _, frames := range messages {
			peer.whispersBothWays(ctx, us, frames...)
		}
		us.refute(zyre.Exit, peer.id)
		peer.refute("EXIT")
	})
}

func TestLibrariesLeave(t *testing.T) {
	withEachLibrary(t, func(t *testing.T, peer *libraryNode) {
		ctx := within(t, stepTimeout)
		peer.start(ctx)
		leaver := startOurs(t, zyre.Config{})
		stayer := startOurs(t, zyre.Config{})
		peer.meet(ctx, leaver)
		peer.meet(ctx, stayer)

		// Silent peers expire after 30 s, so an earlier EXIT is the result of leaving.
		ctx = within(t, beforeExpiry)
		leaver.close()
		peer.await(ctx, "EXIT", sees(leaver))
		peer.whispersBothWays(ctx, stayer, []byte("still here"))
		peer.do("stop")
		stayer.await(ctx, zyre.Exit, peer.id)
	})
}

// A relay treats a third-party node as an ordinary peer: it neither introduces that node to
// others, nor sends it anything about them.
func TestLibrariesWithARelay(t *testing.T) {
	withEachLibrary(t, func(t *testing.T, peer *libraryNode) {
		ctx := within(t, stepTimeout)
		peer.do("join", "group", "CHAT")
		peer.start(ctx)
		relay := startOurs(t, zyre.Config{Relay: true, Groups: []string{"CHAT"}})
		plain := startOurs(t, zyre.Config{})
		_, ofRelay := peer.meet(ctx, relay)
		_, ofPlain := peer.meet(ctx, plain)
		if !slices.Equal(slices.Sorted(maps.Keys(ofRelay.Headers)), slices.Sorted(maps.Keys(ofPlain.Headers))) {
			t.Errorf("a relay sends the headers %v, and another node %v", ofRelay.Headers, ofPlain.Headers)
		}

		// These two send no beacons, so they find each other only through the relay.
		hidden := zyre.Config{BeaconPort: -1, Peers: relay.Endpoints()[:1]}
		one := startOurs(t, hidden)
		two := startOurs(t, hidden)
		one.await(ctx, zyre.Enter, two.ID())

		relay.await(ctx, zyre.Join, peer.id, inGroup("CHAT"))
		peer.await(ctx, "JOIN", sees(relay), of("CHAT"))
		peer.shoutsBothWays(ctx, relay, "CHAT", []byte("lunch"))
		peer.whispersBothWays(ctx, relay, []byte("psst"))
		for _, event := range []string{"ENTER", "EXIT", "WHISPER", "SHOUT", "JOIN"} {
			peer.refute(event)
		}
		one.refute(zyre.Enter, peer.id)
		relay.refute(zyre.Exit, peer.id)
	})
}

func TestLibrariesIgnoreBeaconRequests(t *testing.T) {
	withEachLibrary(t, func(t *testing.T, peer *libraryNode) {
		ctx := within(t, stepTimeout)
		peer.start(ctx)
		cfg := zyre.Config{Interval: 30 * time.Second}
		gateway := startOurs(t, cfg)
		peer.meet(ctx, gateway)
		cfg.Leaf = true
		for range 2 { // The second leaf starts after the gateway's bursts, so it needs a request.
			leaf := startOurs(t, cfg)
			leaf.await(within(t, beforeExpiry), zyre.Enter, gateway.ID())
			peer.meet(ctx, leaf)
			peer.whispersBothWays(ctx, leaf, []byte("psst"))
		}
		peer.whispersBothWays(ctx, gateway, []byte("psst"))
		peer.refute("EXIT")
		gateway.refute(zyre.Exit, peer.id)
	})
}
