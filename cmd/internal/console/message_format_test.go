package console

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMessageFormatAgreesWithTheGeneralEncoders(t *testing.T) {
	pieces := []string{
		"a", " ~", `"`, `\`, "\t", "\r", "\x00", "\x1b", "\x7f", "\xff", "\xe2\x82", "<&>", "é", "€", "😀",
		"\u009b", "\u00a0", "\u200d", "\u2028", "\u202e", "\ufffd", `,"text":""`, strings.Repeat("x", 400),
	}
	random := rand.New(rand.NewPCG(1, 2))
	text := func() (s string) {
		for range random.IntN(4) {
			s += pieces[random.IntN(len(pieces))]
		}
		return s
	}
	node := new(zyre.Node)
	var m zyre.Publication
	now := time.Unix(0, 0)
	changes := []func(){
		func() { m.Topic = text() },
		func() { m.Name = text() },
		func() { m.Peer[0]++ },
		func() { m.Dropped = random.IntN(3) },
		func() { m.Retained = !m.Retained },
		func() { m.AfterGap = !m.AfterGap },
		func() { now = now.Add(700 * time.Microsecond) },
	}
	for mode := range 4 {
		out := NewPrinter(io.Discard, mode%2 == 1)
		out.W.terminal = mode >= 2
		out.Now = func() time.Time { return now }
		format := NewMessageFormat(node, out)
		for range 3000 {
			changes[random.IntN(len(changes))]()
			m.Payload = []byte(text())
			want := fmt.Sprintf("%s MESSAGE %s %s %s\n", out.Clock(), NameWithID(m.Name, m.Peer), Escape(m.Topic), out.appendFrame(nil, m.Payload))
			if out.JSON {
				want = string(JSONLine(JSONMessageOf(node, &m)))
			}
			if got := string(format.Line(&m)); got != want {
				t.Fatalf("got  %q\nwant %q", got, want)
			}
		}
	}
}

func TestMessageFormatShowsTheCurrentIdentity(t *testing.T) {
	node := zyretest.Start(t, meshtest.NewRoster(t, "").Config(meshtest.Owner))
	guard := hooks.Guard(node)
	format := NewMessageFormat(node, NewPrinter(io.Discard, true))
	m := zyre.Publication{Topic: "t", Peer: zyre.ID{1}}
	for _, key := range []curve.Key{guard.Self().Key, {2}} {
		guard.Entered(m.Peer, key)
		if got, want := format.Line(&m), JSONLine(JSONMessageOf(node, &m)); !bytes.Equal(got, want) {
			t.Errorf("got  %swant %s", got, want)
		}
	}
}
