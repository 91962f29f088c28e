package beacon

import (
	"errors"
	"fmt"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOpenRejectsOnlyAnInvalidConfig(t *testing.T) {
	if _, err := Open(Config{Port: 65536, Interface: "lo"}, newEar()); !errors.Is(err, ErrPort) {
		t.Errorf("port 65536: %v, want ErrPort", err)
	}
	var se *SelectorError
	if _, err := Open(Config{Port: -1, Interface: "eth0,"}, newEar()); !errors.As(err, &se) {
		t.Errorf("a bad selector: %v, want a *SelectorError", err)
	}
	if _, err := Open(Config{Port: -1, Interface: "lo"}, nil); err == nil {
		t.Error("no handler: no error")
	}
	b, err := Open(Config{Port: -1, Interface: "no-such-interface,!nor-this,!lo"}, newEar())
	if err != nil {
		t.Fatalf("an interface that may come later: %v", err)
	}
	defer b.Close()
	if got := b.Report().Unmatched; !slices.Equal(got, []string{"no-such-interface", "!nor-this"}) {
		t.Errorf("Report names %q as unmatched", got)
	}
}

func TestHearsItself(t *testing.T) {
	e := newEar()
	b := open(t, freePort(t), e)
	paths := b.Paths()
	if len(paths) != 1 || !paths[0].Loopback {
		t.Fatalf("paths %v, want loopback alone", paths)
	}
	b.Send([]byte("hello"))
	p := e.expect(t, "hello")
	if p.From.Addr() != paths[0].Prefix.Addr() || p.Interface != paths[0].Index {
		t.Errorf("heard from %v on interface %d, want %v on %d", p.From, p.Interface, paths[0].Prefix.Addr(), paths[0].Index)
	}
	if int(p.From.Port()) == b.port {
		t.Error("sent from the beacon port, where unicast answers would get lost")
	}
}

func TestBeaconsOfOneProcessShareSocketsAndGoroutines(t *testing.T) {
	port := freePort(t)
	ears := []*recordingHandler{newEar()}
	first := open(t, port, ears[0])
	before := runtime.NumGoroutine()
	for range 20 {
		e := newEar()
		ears = append(ears, e)
		if b := open(t, port, e); b.sockets != first.sockets || b.addrs[0].sender != first.addrs[0].sender {
			t.Fatal("a second Beacon on the port has sockets of its own")
		}
	}
	if after := runtime.NumGoroutine(); after > before {
		t.Errorf("20 more Beacons, %d more goroutines", after-before)
	}
	first.Send([]byte("to all"))
	for _, e := range ears {
		e.expect(t, "to all")
	}
}

func TestPortsAreIndependent(t *testing.T) {
	one, other := newEar(), newEar()
	a := open(t, freePort(t), one)
	b := open(t, freePort(t), other)
	a.Send([]byte("a"))
	b.Send([]byte("b"))
	if p := one.expect(t, "a"); p.Interface == 0 {
		t.Error("no interface told")
	}
	other.expect(t, "b")
	if r := b.Report().Addresses; heardOn(r) != 1 {
		t.Errorf("the other port's datagrams were counted: %+v", r)
	}
}

func heardOn(rows []AddressReport) (n uint64) {
	for _, r := range rows {
		n += r.Heard
	}
	return n
}

func TestWatchesWithoutSockets(t *testing.T) {
	b := open(t, -1, newEar())
	b.Send([]byte("nobody hears"))
	r := b.Report()
	if len(b.Paths()) != 1 || r.Listening || r.ListenError != "" {
		t.Errorf("paths %v, report %+v", b.Paths(), r)
	}
	for _, a := range r.Addresses {
		if a.Sent+a.Failed != 0 {
			t.Errorf("something was sent: %+v", a)
		}
	}
}

func TestInterfacesNotChosenAreNotHeard(t *testing.T) {
	deaf, e := newEar(), newEar()
	port := freePort(t)
	b := openWith(t, Config{Port: port, Interface: "no-such-interface", Rescan: time.Hour}, deaf)
	open(t, port, e).Send([]byte("on loopback"))
	e.expect(t, "on loopback")
	check.Eventually(t, "the datagram is counted where it was left out", func() bool { return heardOn(b.Report().Addresses) == 1 })
	if len(deaf.heard) != 0 {
		t.Error("a datagram from an interface not chosen was handed up")
	}
	b.Send([]byte("nowhere"))
	if len(b.Paths()) != 0 {
		t.Errorf("paths %v", b.Paths())
	}
}

func TestInterfacesNotYetSeenAreNotHeard(t *testing.T) {
	e := newEar()
	port := freePort(t)
	b := open(t, port, e)
	b.ifacesChanged(nil, nil)
	if _, err := plainSocket(t).WriteToUDPAddrPort([]byte("hello"), broadcast(port)); err != nil {
		t.Fatal(err)
	}
	check.Eventually(t, "the datagram is counted", func() bool { return b.Report().Elsewhere == 1 })
	if len(e.heard) != 0 {
		t.Error("it was handed up")
	}
}

func TestDatagramsAreBounded(t *testing.T) {
	e := newEar()
	port := freePort(t)
	b := open(t, port, e)
	c := plainSocket(t)
	check.NoError(t, c.SetWriteBuffer(1<<16)) // macOS sends no larger datagram, and its default is 9216
	longest := string(make([]byte, MaxPayload))
	for _, data := range []string{"", longest, longest + "!", string(make([]byte, 60000)), "last"} {
		if _, err := c.WriteToUDPAddrPort([]byte(data), broadcast(port)); err != nil {
			t.Fatalf("%d bytes: %v", len(data), err)
		}
	}
	e.expect(t, "")
	e.expect(t, longest)
	e.expect(t, "last")
	if r := b.Report(); r.Oversize != 2 || heardOn(r.Addresses) != 3 {
		t.Errorf("%d too long and %d heard, want 2 and 3", r.Oversize, heardOn(r.Addresses))
	}
}

func TestBadPayloadsAreCountedNotSent(t *testing.T) {
	e := newEar()
	b := open(t, freePort(t), e)
	b.Send(nil)
	b.Send(make([]byte, MaxPayload+1))
	b.Send([]byte("good"))
	if p := <-e.heard; string(p.Data) != "good" {
		t.Errorf("%d bytes were sent", len(p.Data))
	}
	a := chosenReport(b)
	if a.Sent != 1 || a.Failed != 2 || a.LastError != errPayload.Error() {
		t.Errorf("report %+v", a)
	}
}

// chosenReport returns the report of the only path.
func chosenReport(b *Beacon) AddressReport {
	for _, a := range b.Report().Addresses {
		if a.Chosen {
			return a
		}
	}
	return AddressReport{}
}

func TestReportCounts(t *testing.T) {
	e := newEar()
	b := open(t, freePort(t), e)
	start := time.Now()
	for i := range 3 {
		b.Send(fmt.Appendf(nil, "%d", i))
	}
	e.expect(t, "2")
	a := chosenReport(b)
	if a.Sent != 3 || a.Failed != 0 || a.Heard != 3 || a.LastError != "" || a.Why != `named by "lo"` {
		t.Errorf("report %+v", a)
	}
	if a.LastSent.Before(start) || a.LastHeard.Before(start) || b.Report().Scanned.IsZero() {
		t.Errorf("times of report %+v", a)
	}
	if r := b.Report(); !r.Listening || r.ListenError != "" || r.Selector != "lo" || len(r.Unmatched) != 0 {
		t.Errorf("report %+v", r)
	}
}

func TestHandlerMayCallTheBeacon(t *testing.T) {
	e := newEar()
	var b *Beacon
	opened := make(chan struct{})
	e.react = func(p Packet) {
		<-opened
		if string(p.Data) == "question" {
			b.Send([]byte("answer"))
			b.Paths()
			b.Report()
		}
	}
	b = open(t, freePort(t), e)
	close(opened)
	b.Send([]byte("question"))
	e.expect(t, "answer")
}

// counter has no lock, so that the race detector and the sum show overlapping calls.
type counter struct{ calls int }

func (c *counter) Heard(Packet)                   { c.calls++ }
func (c *counter) Changed([]Path, []netip.Prefix) { c.calls++ }

func TestHandlerIsCalledOneAtATime(t *testing.T) {
	c := &counter{}
	port := freePort(t)
	b := open(t, port, c)
	e := newEar()
	open(t, port, e)
	const each = 100
	var wg sync.WaitGroup
	wg.Go(func() {
		for i := range each {
			b.ifacesChanged(numbered(ifc("eth0", ethernet, fmt.Sprintf("10.0.%d.1/24", i))), nil)
			b.ifacesChanged(numbered(ifc("lo", loFlags, fmt.Sprintf("127.0.0.%d/8", i+1))), nil)
		}
	})
	for range each {
		b.receive(Packet{From: netip.MustParseAddrPort("127.0.0.1:1")}, time.Now())
	}
	wg.Wait()
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	if c.calls < each {
		t.Errorf("%d calls, want at least %d", c.calls, each)
	}
}

func TestCloseIsFinal(t *testing.T) {
	e := newEar()
	port := freePort(t)
	b := open(t, port, e)
	other := newEar()
	o := open(t, port, other)
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() { b.Close() })
	}
	wg.Wait()
	b.Send([]byte("too late"))
	o.Send([]byte("still here"))
	other.expect(t, "still here")
	if len(e.heard) != 0 {
		t.Error("a closed Beacon hears")
	}
	o.Close()
	if shared.watch != nil || len(shared.hubs) != 0 {
		t.Errorf("left behind: watcher %v, hubs %v", shared.watch, shared.hubs)
	}
	if len(o.sockets.senders) != 0 || len(o.sockets.beacons) != 0 {
		t.Errorf("left behind in the hub: senders %v, Beacons %v", o.sockets.senders, o.sockets.beacons)
	}
}

func TestOpensAgainAfterTheLastOneClosed(t *testing.T) {
	port := freePort(t)
	for i := range 20 {
		e := newEar()
		b := open(t, port, e)
		b.Send(fmt.Appendf(nil, "round %d", i))
		e.expect(t, fmt.Sprintf("round %d", i))
		b.Close()
	}
}

func TestOpenAndCloseFromManyGoroutines(t *testing.T) {
	port := freePort(t)
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 10 {
				b, err := Open(Config{Port: port, Interface: "lo"}, newEar())
				if err != nil {
					t.Error(err)
					return
				}
				b.Send([]byte("x"))
				b.Close()
			}
		})
	}
	wg.Wait()
}
