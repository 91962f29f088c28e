//go:build interop

package interop

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// zyre.js counts messages to 65 534 and the status of its groups to 254. RFC 36 counts to 65
// 535 and 255. These numbers exceed all four.
const (
	manyMessages = 70_000
	manyToggles  = 300
	bulkSize     = 64
)

func TestSeventyThousandMessagesFromZyreJS(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, longStepTimeout)
	for round := range 2 { // the second round starts at another sequence number
		result := us.tally(z.id, manyMessages)
		began := time.Now()
		z.do("flood", "peer", us.jsID(), "count", manyMessages, "size", bulkSize)
		us.awaitTally(ctx, result)
		logRate(t, round, began)
	}
	us.refute(zyre.Exit, z.id)
	z.refute("disconnect")
}

func TestSeventyThousandMessagesToZyreJS(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, longStepTimeout)
	for round := range 2 {
		z.do("tally", "peer", us.jsID(), "count", manyMessages)
		z.await(ctx, "tallying")
		began := time.Now()
		us.flood(ctx, z.id, manyMessages, bulkSize)
		z.awaitTally(ctx)
		logRate(t, round, began)
	}
	z.refute("disconnect")
	us.refute(zyre.Exit, z.id)
}

func TestSeventyThousandMessagesBothWaysAtOnce(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, longStepTimeout)
	for round := range 2 {
		z.do("tally", "peer", us.jsID(), "count", manyMessages)
		z.await(ctx, "tallying")
		result := us.tally(z.id, manyMessages)
		began := time.Now()
		z.do("flood", "peer", us.jsID(), "count", manyMessages, "size", bulkSize)
		us.flood(ctx, z.id, manyMessages, bulkSize)
		us.awaitTally(ctx, result)
		z.awaitTally(ctx)
		logRate(t, round, began)
	}
	z.refute("disconnect")
	us.refute(zyre.Exit, z.id)
}

func logRate(t *testing.T, round int, began time.Time) {
	t.Helper()
	took := time.Since(began)
	t.Logf("round %d: %d messages a way in %v", round+1, manyMessages, took.Round(time.Millisecond))
}

func TestThreeHundredJoinsAndLeavesOfZyreJS(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, stepTimeout)
	z.do("toggle", "group", "BUSY", "count", manyToggles)
	for range manyToggles {
		us.await(ctx, zyre.Join, z.id, inGroup("BUSY"))
		us.await(ctx, zyre.Leave, z.id, inGroup("BUSY"))
	}
	z.do("whisper", "peer", us.jsID(), "content", []byte("done"))
	us.await(ctx, zyre.Whisper, z.id, saying([]byte("done")))
	us.refute(zyre.Exit, z.id)
	us.refute(zyre.Join, z.id)
	us.refute(zyre.Leave, z.id)
}

func TestThreeHundredJoinsAndLeavesOfOurs(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, stepTimeout)
	for i := range manyToggles {
		if err := us.Join("BUSY"); err != nil {
			t.Fatalf("join %d: %v", i, err)
		}
		if err := us.Leave("BUSY"); err != nil {
			t.Fatalf("leave %d: %v", i, err)
		}
	}
	for range manyToggles {
		z.await(ctx, "join", sees(us), of("BUSY"))
		z.await(ctx, "leave", sees(us), of("BUSY"))
	}
	us.whisper(ctx, z.id, []byte("done"))
	z.await(ctx, "whisper", sees(us), hears([]byte("done")))
	z.refute("disconnect")
	z.refute("join")
	z.refute("leave")
}

func TestContentsArriveWholeBothWays(t *testing.T) {
	us, z := pair(t, zyre.Config{Groups: []string{"CHAT"}}, nil)
	z.do("join", "group", "CHAT")
	ctx := within(t, stepTimeout)
	us.await(ctx, zyre.Join, z.id, inGroup("CHAT"))
	z.await(ctx, "join", sees(us), of("CHAT"))
	texts := map[string][]byte{
		"UTF-8":         []byte("Grüße aus Köln, 世界 👋"),
		"invalid UTF-8": {0xff, 0xfe, 0x00, 0xc3},
		"empty":         {},
		"255 bytes":     pattern(255), // the longest content that fits a short ZMTP frame
		"256 bytes":     pattern(256),
	}
	for name, text := range texts {
		t.Run(name, func(t *testing.T) {
			us.whisper(ctx, z.id, text)
			z.await(ctx, "whisper", sees(us), hears(text))
			z.do("whisper", "peer", us.jsID(), "content", text)
			us.await(ctx, zyre.Whisper, z.id, saying(text))
		})
	}
	for _, size := range []int{64 << 10, 64<<10 + 1, 10_000_000, 10 << 20} {
		t.Run(fmt.Sprintf("%d bytes", size), func(t *testing.T) {
			text := pattern(size)
			if err := us.Shout(ctx, "CHAT", text); err != nil {
				t.Fatal(err)
			}
			us.whisper(ctx, z.id, text)
			z.await(ctx, "shout", sees(us), of("CHAT"), hears(text))
			z.await(ctx, "whisper", sees(us), hears(text))
			z.do("whisper", "peer", us.jsID(), "size", size)
			us.await(ctx, zyre.Whisper, z.id, saying(text))
			z.do("shout", "group", "CHAT", "size", size)
			us.await(ctx, zyre.Shout, z.id, inGroup("CHAT"), saying(text))
		})
	}
	us.refute(zyre.Exit, z.id)
	z.refute("disconnect")
}

func TestZyreJSKeepsTheFirstOfSeveralFrames(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, stepTimeout)
	us.whisper(ctx, z.id, []byte("one"), []byte("two"), nil, []byte("four"))
	z.await(ctx, "whisper", sees(us), hears([]byte("one")))
	us.whisper(ctx, z.id) // zero frames arrive as one empty frame
	z.await(ctx, "whisper", sees(us), hears(nil))
	us.whisper(ctx, z.id, []byte("next"))
	z.await(ctx, "whisper", sees(us), hears([]byte("next")))
}
