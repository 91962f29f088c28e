package beacon

import (
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// missingInterface returns an interface that this host does not have. Its address can't be bound
// (RFC 5737).
func missingInterface() netif.Interface {
	i := ifc("eth9", ethernet, "203.0.113.1/24")
	i.Index = 9999
	return i
}

// loopback returns the loopback interface of this host.
func loopback(t *testing.T) netif.Interface {
	t.Helper()
	ifaces, err := netif.List()
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(ifaces, netif.Interface.Loopback)
	if i < 0 {
		t.Skip("this host has no loopback interface")
	}
	return ifaces[i]
}

func anything(t *testing.T, port int, h Handler) *Beacon {
	return openWith(t, Config{Port: port, Interface: "lo,eth9", Rescan: time.Hour}, h)
}

func TestPathChangesAreReported(t *testing.T) {
	e := newEar()
	b := anything(t, freePort(t), e)
	lo := loopback(t)
	b.ifacesChanged([]netif.Interface{lo, missingInterface()}, nil)
	if got := <-e.changed; len(got) != 2 || got[1].Name != "eth9" {
		t.Fatalf("after eth9 came, told %v", got)
	}
	b.ifacesChanged([]netif.Interface{lo, missingInterface()}, nil)
	b.ifacesChanged([]netif.Interface{lo, missingInterface(), numbered(ifc("docker0", ethernet, "172.17.0.1/16"))[0]}, nil)
	b.ifacesChanged([]netif.Interface{missingInterface()}, nil)
	if got := <-e.changed; len(got) != 1 || got[0].Name != "eth9" {
		t.Fatalf("after loopback went, told %v (what is no path must not be told)", got)
	}
	b.ifacesChanged(nil, nil)
	if got := <-e.changed; len(got) != 0 {
		t.Fatalf("with no interface left, told %v", got)
	}
}

func TestUnchangedPathsAreKept(t *testing.T) {
	e := newEar()
	b := anything(t, freePort(t), e)
	b.Send([]byte("one"))
	e.expect(t, "one")
	kept := b.addrs[0].sender
	b.ifacesChanged([]netif.Interface{missingInterface(), loopback(t)}, nil)
	if i := slices.IndexFunc(b.addrs, func(r *addrState) bool { return r.sender == kept }); i < 0 {
		t.Error("loopback's socket was not kept when another interface came")
	}
	for _, a := range b.Report().Addresses {
		if a.Loopback && a.Chosen && (a.Sent != 1 || a.Heard != 1) {
			t.Errorf("counts did not survive: %+v", a)
		}
	}
}

func TestDownInterfaceReleasesItsSocketAndKeepsItsCounters(t *testing.T) {
	e := newEar()
	b := open(t, freePort(t), e)
	b.Send([]byte("up"))
	e.expect(t, "up")
	lo := loopback(t)
	lo.Flags &^= net.FlagUp
	b.ifacesChanged([]netif.Interface{lo}, nil)
	if len(b.sockets.senders) != 0 {
		t.Errorf("sockets of no path: %v", b.sockets.senders)
	}
	b.Send([]byte("down"))
	lo.Flags |= net.FlagUp
	b.ifacesChanged([]netif.Interface{lo}, nil)
	b.Send([]byte("up again"))
	e.expect(t, "up again")
	if a := chosenReport(b); a.Sent != 2 || a.Heard != 2 {
		t.Errorf("report %+v", a)
	}
}

func TestPathWithoutASocketDoesNotAffectOthers(t *testing.T) {
	e := newEar()
	b := anything(t, freePort(t), e)
	b.ifacesChanged([]netif.Interface{missingInterface(), loopback(t)}, nil)
	for range 5 {
		b.Send([]byte("hello"))
	}
	e.expect(t, "hello")
	a := b.Report().Addresses[0]
	if a.Name != "eth9" || a.Sent != 0 || a.Failed != 5 || a.LastError == "" || a.LastErrorAt.IsZero() {
		t.Errorf("report of the path without a socket: %+v", a)
	}
}

func TestFollowsAChangedAddress(t *testing.T) {
	if c, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.MustParseAddrPort("127.0.0.2:0"))); err != nil {
		t.Skipf("this system has 127.0.0.1 alone: %v", err)
	} else {
		c.Close()
	}
	e := newEar()
	b := anything(t, freePort(t), e)
	lo := loopback(t)
	lo.Addrs = []netip.Prefix{netip.MustParsePrefix("127.0.0.2/8")}
	b.ifacesChanged([]netif.Interface{lo}, nil)
	b.Send([]byte("moved"))
	if p := e.expect(t, "moved"); p.From.Addr() != netip.MustParseAddr("127.0.0.2") {
		t.Errorf("sent from %v", p.From)
	}
}

func TestWatcherRestoresExistingPaths(t *testing.T) {
	e := newEar()
	b := openWith(t, Config{Port: freePort(t), Interface: "lo", Rescan: minRescan}, e)
	b.ifacesChanged(nil, nil)
	for {
		select {
		case paths := <-e.changed:
			if len(paths) == 0 {
				continue // skip the invented interface
			}
		case <-time.After(waitTimeout):
			t.Fatal("the watcher did not find loopback again")
		}
		break
	}
	b.Send([]byte("back"))
	e.expect(t, "back")
}

func TestListingFailureKeepsThePaths(t *testing.T) {
	e := newEar()
	b := open(t, freePort(t), e)
	b.ifacesChanged(nil, errors.New("permission denied"))
	if r := b.Report(); r.ScanError != "permission denied" || len(b.Paths()) != 1 {
		t.Errorf("scan error %q, paths %v", r.ScanError, b.Paths())
	}
	if len(e.changed) != 0 {
		t.Error("an event was reported")
	}
}

func TestReceivingSocketIsReopened(t *testing.T) {
	e := newEar()
	b := open(t, freePort(t), e)
	b.Send([]byte("before"))
	e.expect(t, "before")
	v4 := b.sockets.v4
	v4.mu.Lock()
	broken := v4.conn
	v4.mu.Unlock()
	broken.Close() // as the system does after sleep
	check.Eventually(t, "the socket is another one", func() bool {
		v4.mu.Lock()
		defer v4.mu.Unlock()
		return v4.conn != nil && v4.conn != broken
	})
	b.Send([]byte("awake"))
	e.expect(t, "awake")
}

func TestSendingSocketIsReopened(t *testing.T) {
	e := newEar()
	b := open(t, freePort(t), e)
	b.Send([]byte("one"))
	e.expect(t, "one")
	s := b.addrs[0].sender
	s.mu.Lock()
	s.out.conn.Close() // as the system does after sleep
	s.mu.Unlock()
	b.Send([]byte("lost"))
	if a := chosenReport(b); a.Failed != 1 {
		t.Errorf("report %+v", a)
	}
	check.Eventually(t, "a datagram goes out again", func() bool {
		b.Send([]byte("two"))
		return chosenReport(b).Sent > 1
	})
	e.expect(t, "two")
}

func TestBackoffIsBoundedAndResetsOnSuccess(t *testing.T) {
	s := &sender{key: senderKey{addr: netip.MustParseAddr("203.0.113.1"), index: 9999}}
	now := time.Unix(1000, 0)
	to := netip.MustParseAddrPort("203.0.113.255:5670")
	for range 10 {
		err := s.send([]byte("x"), to, now)
		if err == nil {
			t.Fatal("sent from an address that is not ours")
		}
		if pause := s.retryAt.Sub(now); pause < reopenBackoff.First || pause > reopenBackoff.Max {
			t.Fatalf("pause of %v", pause)
		}
		due := s.retryAt
		again := s.send([]byte("x"), to, due.Add(-1))
		if again == nil || again.Error() != err.Error() || s.retryAt != due {
			t.Fatalf("during the pause: %v and next try at %v, want %v and %v", again, s.retryAt, err, due)
		}
		now = due
	}
}

func TestPortHeldByAnotherProgramIsWaitedFor(t *testing.T) {
	pc := unshared(t)
	e := newEar()
	b := open(t, pc.LocalAddr().(*net.UDPAddr).Port, e)
	if r := b.Report(); r.Listening || r.ListenError == "" {
		t.Fatalf("report %+v, want an error of listening", r)
	}
	pc.Close()
	check.Eventually(t, "it listens", func() bool { return b.Report().Listening })
	b.Send([]byte("at last"))
	e.expect(t, "at last")
}

func TestRepeatedLogLinesAreSuppressed(t *testing.T) {
	var log hosttest.Buffer
	b := openWith(t, Config{
		Port: freePort(t), Interface: "lo,eth9", Rescan: time.Hour,
		Logger: slog.New(slog.NewTextHandler(&log, nil)),
	}, newEar())
	b.ifacesChanged([]netif.Interface{missingInterface()}, nil)
	for range 100 {
		b.Send([]byte("x"))
	}
	b.writeLog()
	b.writeLog()
	for _, line := range []string{`msg="stopped sending beacons on an interface" interface=lo`, `msg="sending beacons on an interface" interface=eth9`, `msg="beacon not sent" interface=eth9`} {
		if n := strings.Count(log.String(), line); n != 1 {
			t.Errorf("%d times %s in\n%s", n, line, log.String())
		}
	}
}
