package tamper

import (
	"bytes"
	"context"
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/tester/internal/proxy"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// scene has alice and bob, whose connections are recorded, and an attacker that hears all
// beacons and can send some.
type scene struct {
	run        *run
	tape       tape
	repeat     atomic.Bool // true if bob's next message is to be repeated
	alice, bob *actor
	eve        *curve.Cert // a key pair of the attacker
}

// actor is a member with its key, its events, and the beacons that it hears.
type actor struct {
	*member
	cert         *curve.Cert
	mu           sync.Mutex
	evs          []zyre.Event // guarded by mu
	air          []byte       // all datagrams; guarded by mu
	beaconSocket *beacon.Beacon
}

// Changed implements beacon.Handler.
func (*actor) Changed([]beacon.Path, []netip.Prefix) {}

// Heard implements beacon.Handler.
func (a *actor) Heard(p beacon.Packet) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.air = append(a.air, p.Data...)
}

// newScene starts alice and bob. secure, if set, returns the security settings of a node,
// for a list of both keys.
func newScene(t *testing.T, secure func(own *curve.Cert, list string) *zyre.Security) *scene {
	t.Helper()
	s := &scene{}
	s.run = &run{rnd: newRand(), own: map[string]bool{}, exits: map[string]uint64{}}
	s.run.beacons.stopped = true
	s.run.beacons.rnd = newRand()
	var err error
	s.eve, err = curve.Generate()
	check.NoError(t, err)
	keyDir := t.TempDir()
	for i, a := range []**actor{&s.alice, &s.bob} {
		s.run.newWires = []proxy.Hands{s.repeating, s.tape.Hands}[i]
		m, err := newMember(s.run, i)
		check.NoError(t, err)
		*a = &actor{member: m}
		t.Cleanup(func() { check.NoError(t, m.end()) })
		(*a).beaconSocket, err = beacon.Open(beacon.Config{Port: m.port, Interface: "lo"}, *a)
		check.NoError(t, err)
		t.Cleanup(func() { check.NoError(t, (*a).beaconSocket.Close()) })
		(*a).cert, err = curve.Generate()
		check.NoError(t, err)
		check.NoError(t, (*a).cert.SavePublic(filepath.Join(keyDir, m.name)))
		s.run.members = append(s.run.members, m)
	}
	s.run.beacons.setMembers(s.run.members)
	for _, a := range []*actor{s.alice, s.bob} {
		cfg, err := a.config()
		check.NoError(t, err)
		cfg.Evasive, cfg.Expired = 0, 0 // the defaults, as the machine may be busy
		cfg.Headers = map[string]string{"HEADER-in-clear": "value-in-clear"}
		cfg.Name, cfg.Groups = a.name+"-in-clear", []string{"GROUP-in-clear"}
		if secure != nil {
			cfg.Security = secure(a.cert, keyDir)
		}
		check.NoError(t, a.start(t.Context(), cfg))
		a.work.Go(a.watch)
	}
	s.await(t, "their meeting", func() bool {
		return s.alice.saw(zyre.Join, s.bob.id) == 1 && s.bob.saw(zyre.Join, s.alice.id) == 1
	})
	return s
}

// repeating records all connections, and repeats data to alice on request.
func (s *scene) repeating() (there, back proxy.Wire) {
	there, back = s.tape.Hands()
	return repeater{s, there}, back
}

type repeater struct {
	s *scene
	proxy.Wire
}

// Pass implements proxy.Wire.
func (r repeater) Pass(b []byte) ([]byte, bool) {
	if r.s.repeat.CompareAndSwap(true, false) {
		b = append(b[:len(b):len(b)], b...)
	}
	return r.Wire.Pass(b)
}

// listed returns Security with a list of keys.
func listed(own *curve.Cert, list string) *zyre.Security {
	return &zyre.Security{Cert: own, Allow: list}
}

// secret returns Security with a passphrase.
func secret(own *curve.Cert, _ string) *zyre.Security {
	return &zyre.Security{Cert: own, Secret: "five random words or more"}
}

// anybody returns Security that accepts every key.
func anybody(own *curve.Cert, _ string) *zyre.Security {
	return &zyre.Security{Cert: own, Allow: zyre.AllowAny}
}

// watch collects the events of the node.
func (a *actor) watch() {
	for ev, err := range a.node.Events(context.Background()) {
		if err != nil {
			return
		}
		a.mu.Lock()
		a.evs = append(a.evs, ev)
		a.mu.Unlock()
	}
}

// saw returns the number of events of a kind about a peer.
func (a *actor) saw(kind zyre.EventKind, peer zyre.ID) (n int) {
	for _, ev := range a.events() {
		if ev.Kind == kind && ev.Peer == peer {
			n++
		}
	}
	return n
}

func (a *actor) events() []zyre.Event {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.evs)
}

// got returns how often a text was received.
func (a *actor) got(text string) (n int) {
	for _, ev := range a.events() {
		if len(ev.Frames) > 0 && string(ev.Frames[0]) == text {
			n++
		}
	}
	return n
}

func (s *scene) await(t *testing.T, what string, there func() bool) {
	t.Helper()
	late := time.After(30 * time.Second)
	for !there() {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-late:
			t.Fatalf("no %s; alice: %+v, bob: %+v", what, s.alice.events(), s.bob.events())
		}
	}
}

// says makes bob whisper to alice, and waits until she has received it.
func (s *scene) says(t *testing.T, text string) {
	t.Helper()
	check.NoError(t, s.bob.node.Whisper(t.Context(), s.alice.id, []byte(text)))
	s.await(t, text, func() bool { return s.alice.got(text) == 1 })
}

// undisturbed makes bob talk to alice for a number of beacon intervals, and fails if she
// sees any other event.
func (s *scene) undisturbed(t *testing.T, intervals int) {
	t.Helper()
	for i := range intervals {
		<-time.After(interval)
		s.says(t, "still here "+strconv.Itoa(i))
	}
	said := 0
	for _, ev := range s.alice.events() {
		switch {
		case ev.Peer == s.bob.id && (ev.Kind == zyre.Enter || ev.Kind == zyre.Join):
		case ev.Peer == s.bob.id && ev.Kind == zyre.Whisper && bytes.HasPrefix(ev.Frames[0], []byte("still here ")):
			said++
		default:
			t.Errorf("alice got %s, reason %q, frames %q", &ev, ev.Reason, ev.Frames)
		}
	}
	if said != intervals || s.alice.saw(zyre.Enter, s.bob.id) != 1 {
		t.Errorf("%d of %d whispers, %d ENTER", said, intervals, s.alice.saw(zyre.Enter, s.bob.id))
	}
}

// replay sends recorded data to an inbox, and waits until the inbox hangs up, or for a
// while.
func replay(t *testing.T, to netip.AddrPort, sent []byte) {
	t.Helper()
	c := dial(t, to)
	defer func() { _ = c.Close() }()
	_, _ = c.Write(sent)
	_ = c.SetReadDeadline(time.Now().Add(time.Second))
	b := make([]byte, 1024)
	for {
		if _, err := c.Read(b); err != nil {
			return
		}
	}
}

// inbox returns the address of a node behind its proxy.
func (a *actor) inbox(t *testing.T) netip.AddrPort {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	for at := 0; at < len(a.air); {
		size := 22
		if a.air[at+3] == 3 { // RFC 43
			size = 54
		}
		b, err := zre.ParseBeacon(a.air[at : at+size])
		check.NoError(t, err)
		if b.ID == a.id && b.Port != 0 {
			return netip.AddrPortFrom(a.proxy.Addr().Addr(), b.Port)
		}
		at += size
	}
	t.Fatal("no beacon of the node arrived")
	return netip.AddrPort{}
}

// silent is a handler that reads from a connection and sends nothing.
type silent struct{ gone chan error }

func (silent) Receive(*link.Conn, *link.Batch)  {}
func (silent) Wrote(*link.Conn, int, int)       {}
func (s silent) Closed(_ *link.Conn, err error) { s.gone <- err }

// connects connects to alice with a key and an ID.
func (s *scene) connects(t *testing.T, own *curve.Cert, id zre.ID, server curve.Key) (*link.Conn, error) {
	t.Helper()
	at := s.alice.inbox(t)
	return link.Dial(t.Context(), []zre.Endpoint{{Host: at.Addr().String(), Port: at.Port()}}, link.Config{
		Socket: link.Dealer, Identity: zre.AppendIdentity(nil, id), Curve: &link.Curve{Cert: own}, PeerKey: server,
	})
}

// refusedWith reports whether the peer sent that status in an ERROR.
func refusedWith(err error, status string) bool {
	var refused *link.PeerError
	return errors.As(err, &refused) && refused.Reason == status
}
