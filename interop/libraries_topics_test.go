//go:build interop

package interop

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// The bytes are those of docs/protocols/topics.md.
func TestLibrariesTakePartInTopics(t *testing.T) {
	withEachLibrary(t, func(t *testing.T, peer *libraryNode) {
		ctx := within(t, stepTimeout)
		us := startOurs(t, zyre.Config{})
		sub, err := us.Subscribe("+/attic")
		check.NoError(t, err)
		peer.do("join", "group", "@topics/#")
		peer.start(ctx)
		peer.meet(ctx, us)
		whisper := func(kind, body string) {
			peer.do("whisper", "peer", us.ID().String(), "frames", hexFrames([][]byte{[]byte(kind), []byte(body)}))
		}
		awaitWhisper := func(kind, body string) {
			peer.await(ctx, "WHISPER", sees(us), hasFrames([][]byte{[]byte(kind), []byte(body)}))
		}

		check.NoError(t, us.WaitSubscribers(ctx, "home", 0))
		awaitWhisper("ZTOP1 WATCH", "*") // an offer of numbered filters, which the peer may ignore
		whisper("ZTOP1 FILTERS", "+home/#\n.\n")
		check.NoError(t, us.WaitSubscribers(ctx, "home", 1))
		check.NoError(t, us.Publish(ctx, "garden", []byte("7")))
		check.NoError(t, us.Publish(ctx, "home", []byte("21")))
		awaitWhisper("ZTOP1 PUB", "\x00\x04\x00\x00\x00\x02home21")

		whisper("ZTOP1 WATCH", "")
		awaitWhisper("ZTOP1 FILTERS", "++/attic\n.\n")
		whisper("ZTOP1 PUB", "\x00\x0a\x00\x00\x00\x02home/attic17")
		for m, err := range sub.Messages(ctx) {
			check.NoError(t, err)
			if m.Topic != "home/attic" || string(m.Payload) != "17" || m.Name != libraryName {
				t.Errorf("got %+v", m)
			}
			break
		}
	})
}

// Such a peer may not understand VALUE and NEWER, so it gets both kinds of messages as PUB.
func TestALibraryThatSendsNoFiltersGetsEverything(t *testing.T) {
	withEachLibrary(t, func(t *testing.T, peer *libraryNode) {
		ctx := within(t, 2*stepTimeout)
		us := startOurs(t, zyre.Config{})
		peer.do("join", "group", "@topics/#")
		peer.start(ctx)
		peer.meet(ctx, us)
		check.NoError(t, us.PublishRetained("home", []byte("20")))
		check.NoError(t, us.Publish(ctx, "home", []byte("21")))
		check.NoError(t, us.Flush(ctx))
		records := "\x00\x04\x00\x00\x00\x02home20\x00\x00\x00\x00\x00\x0221"
		peer.await(ctx, "WHISPER", sees(us), hasFrames([][]byte{[]byte("ZTOP1 PUB"), []byte(records)}))
	})
}
