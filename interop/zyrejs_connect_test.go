//go:build interop

package interop

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// jsID returns our ID as zyre.js writes it.
func (o *ours) jsID() string { return strings.ToLower(o.ID().String()) }

func TestNodesConnectInWellUnderASecond(t *testing.T) {
	for _, where := range []host{here, there} {
		t.Run("zyre.js first, on "+where.String(), func(t *testing.T) {
			bestOfThree(t, wellUnderASecond, func() time.Duration {
				z := loadZyreJS(t, where).start(nil)
				began := time.Now()
				us := startOurs(t, zyre.Config{})
				defer z.kill()
				defer us.close()
				return met(within(t, stepTimeout), us, z).Sub(began)
			})
		})
		t.Run("ours first, zyre.js on "+where.String(), func(t *testing.T) {
			bestOfThree(t, wellUnderASecond, func() time.Duration {
				z := loadZyreJS(t, where)
				us := startOurs(t, zyre.Config{})
				began := time.Now()
				z.start(nil)
				defer z.kill()
				defer us.close()
				return met(within(t, stepTimeout), us, z).Sub(began)
			})
		})
	}
}

// wellUnderASecond is shorter than the time between two beacons.
const wellUnderASecond = 500 * time.Millisecond

func TestBothSeeNameHeadersAndEndpoint(t *testing.T) {
	z := loadZyreJS(t, there).start(options{
		"name": "zoë", "headers": map[string]string{"X-ROLE": "wörker", "X-EMPTY": ""},
	})
	ctx := within(t, stepTimeout)
	headers := map[string]string{"X-TITLE": "Grüße, 世界", "X-NONE": ""}
	us := startOurs(t, zyre.Config{Name: "ünser", Headers: headers})

	ev, _ := us.await(ctx, zyre.Enter, z.id)
	if want := map[string]string{"X-ROLE": "wörker", "X-EMPTY": ""}; !maps.Equal(ev.Headers, want) {
		t.Errorf("zyre.js has headers %q, we see %q", want, ev.Headers)
	}
	if ev.Name != "zoë" || ev.Endpoint != z.endpoint {
		t.Errorf("zyre.js is %q at %s, we see %q at %s", "zoë", z.endpoint, ev.Name, ev.Endpoint)
	}
	seen := z.await(ctx, "connect", sees(us))
	if seen.Name != "ünser" {
		t.Errorf("zyre.js sees the name %q", seen.Name)
	}
	for name, value := range headers {
		if got, ok := seen.Headers[name]; !ok || got != value {
			t.Errorf("zyre.js sees header %s %q (%v), not %q", name, got, ok, value)
		}
	}
}

func TestGroupsAreKnownOnBothSidesAfterConnecting(t *testing.T) {
	z := loadZyreJS(t, there).start(nil)
	z.do("join", "group", "THEIRS")
	z.do("join", "group", "GRÜPPE")
	us := startOurs(t, zyre.Config{Groups: []string{"OURS", "GRÜPPE"}})
	ctx := within(t, stepTimeout)
	met(ctx, us, z)

	us.await(ctx, zyre.Join, z.id, inGroup("THEIRS"))
	us.await(ctx, zyre.Join, z.id, inGroup("GRÜPPE"))
	if p, ok := us.Peer(z.id); !ok || !slices.Equal(slices.Sorted(slices.Values(p.Groups)), []string{"GRÜPPE", "THEIRS"}) {
		t.Errorf("we see zyre.js in %q", p.Groups)
	}
	z.await(ctx, "join", sees(us), of("OURS"))
	z.await(ctx, "join", sees(us), of("GRÜPPE"))
	z.do("describe", "peer", us.jsID())
	groups := z.await(ctx, "described").Description.Groups
	if slices.Sort(groups); !slices.Equal(groups, []string{"GRÜPPE", "OURS"}) {
		t.Errorf("zyre.js sees us in %q", groups)
	}
}

func TestJoinsAndLeavesAreSeenBothWays(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, stepTimeout)
	if err := us.Join("CHAT"); err != nil {
		t.Fatal(err)
	}
	z.await(ctx, "join", sees(us), of("CHAT"))
	z.do("join", "group", "CHAT")
	us.await(ctx, zyre.Join, z.id, inGroup("CHAT"))
	if n := len(us.PeersByGroup("CHAT")); n != 1 {
		t.Errorf("we see %d peers in the group", n)
	}
	if err := us.Leave("CHAT"); err != nil {
		t.Fatal(err)
	}
	z.await(ctx, "leave", sees(us), of("CHAT"))
	z.do("leave", "group", "CHAT")
	us.await(ctx, zyre.Leave, z.id, inGroup("CHAT"))
	if n := len(us.PeersByGroup("CHAT")); n != 0 {
		t.Errorf("we still see %d peers in the group", n)
	}
}

func TestWhispersAndShoutsArriveBothWays(t *testing.T) {
	us, z := pair(t, zyre.Config{Groups: []string{"CHAT"}}, nil)
	ctx := within(t, stepTimeout)
	z.do("join", "group", "CHAT")
	us.await(ctx, zyre.Join, z.id, inGroup("CHAT"))
	z.await(ctx, "join", sees(us), of("CHAT"))

	us.whisper(ctx, z.id, []byte("from us"))
	z.await(ctx, "whisper", sees(us), hears([]byte("from us")))
	if err := us.Shout(ctx, "CHAT", []byte("all of you")); err != nil {
		t.Fatal(err)
	}
	z.await(ctx, "shout", sees(us), of("CHAT"), hears([]byte("all of you")))

	z.do("whisper", "peer", us.jsID(), "content", []byte("from them"))
	us.await(ctx, zyre.Whisper, z.id, saying([]byte("from them")))
	z.do("shout", "group", "CHAT", "content", []byte("you all"))
	us.await(ctx, zyre.Shout, z.id, inGroup("CHAT"), saying([]byte("you all")))
}

func TestShoutReachesMembersOnly(t *testing.T) {
	member, other := loadZyreJS(t, there).start(nil), loadZyreJS(t, here).start(nil)
	us := startOurs(t, zyre.Config{})
	ctx := within(t, stepTimeout)
	met(ctx, us, member)
	met(ctx, us, other)
	member.do("join", "group", "NEWS")
	us.await(ctx, zyre.Join, member.id, inGroup("NEWS"))

	// A node may shout to a group that it hasn't joined.
	if err := us.Shout(ctx, "NEWS", []byte("read this")); err != nil {
		t.Fatal(err)
	}
	us.whisper(ctx, other.id, []byte("after the shout"))
	member.await(ctx, "shout", sees(us), of("NEWS"), hears([]byte("read this")))
	// Each peer has its own sequence numbers. If the shout had been sent to the other peer, or
	// counted for it, this whisper would have the wrong number.
	other.await(ctx, "whisper", sees(us), hears([]byte("after the shout")))
	other.refute("shout")
	other.refute("disconnect")
}

func TestAMeshOfBothKindsIsComplete(t *testing.T) {
	var theirs []*zyreJS
	for i := range 4 {
		theirs = append(theirs, loadZyreJS(t, host(i%2)).start(nil))
	}
	mine := []*ours{startOurs(t, zyre.Config{}), startOurs(t, zyre.Config{}), startOurs(t, zyre.Config{})}
	ctx := within(t, stepTimeout)
	for i, o := range mine {
		for _, z := range theirs {
			met(ctx, o, z)
			text := fmt.Appendf(nil, "node %d says hello", i)
			o.whisper(ctx, z.id, text)
			z.await(ctx, "whisper", sees(o), hears(text))
		}
		for _, other := range mine {
			if other != o {
				o.await(ctx, zyre.Enter, other.ID())
			}
		}
		if n := len(o.Peers()); n != 6 {
			t.Errorf("node %d sees %d of 6 peers", i, n)
		}
	}
}
