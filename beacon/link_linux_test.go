package beacon

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// envLink marks the child process of runInNamespace.
const envLink = "BEACON_TEST_LINK"

// TestOverALink runs the tests below in a new network namespace, whose interfaces one and
// two are the ends of a cable. So their datagrams reach no other host.
func TestOverALink(t *testing.T) { runInNamespace(t, "^TestLink") }

// runInNamespace runs the tests that match a pattern in a new network namespace.
func runInNamespace(t *testing.T, pattern string) {
	t.Helper()
	exe, err := os.Executable()
	if err != nil {
		t.Skipf("cannot start itself: %v", err)
	}
	cmd := exec.Command(exe, "-test.run="+pattern, "-test.v")
	cmd.Env = append(os.Environ(), envLink+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if os.Getuid() != 0 {
		one := func(id int) []syscall.SysProcIDMap { return []syscall.SysProcIDMap{{HostID: id, Size: 1}} }
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings, cmd.SysProcAttr.GidMappings = one(os.Getuid()), one(os.Getgid())
	}
	out, err := cmd.CombinedOutput()
	if len(out) == 0 && err != nil {
		t.Skipf("this system makes no network namespaces: %v", err)
	}
	t.Logf("%s", out)
	if err != nil {
		t.Error(err)
	}
}

// vethPair makes the two interfaces once. Outside of TestOverALink, it skips the test.
func vethPair(t *testing.T) (one, two *net.Interface) {
	t.Helper()
	if os.Getenv(envLink) == "" {
		t.Skip("is for TestOverALink to start")
	}
	if _, err := net.InterfaceByName("one"); err != nil {
		ip(t, "link", "set", "lo", "up")
		ip(t, "link", "add", "one", "type", "veth", "peer", "name", "two")
		for _, name := range []string{"one", "two"} {
			// The link has no other hosts, so duplicate addresses are impossible.
			if err := os.WriteFile("/proc/sys/net/ipv6/conf/"+name+"/accept_dad", []byte("0"), 0); err != nil {
				t.Skipf("no IPv6 on this system: %v", err)
			}
			ip(t, "link", "set", name, "up")
		}
	}
	find := func(name string) *net.Interface {
		var found *net.Interface
		check.Eventually(t, name+" has a link-local address", func() bool {
			found, _ = net.InterfaceByName(name)
			addrs, err := found.Addrs()
			return err == nil && found.Flags&net.FlagRunning != 0 && len(addrs) > 0
		})
		return found
	}
	return find("one"), find("two")
}

func ip(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		t.Skipf("ip %v: %v\n%s", args, err, out)
	}
}

func linkLocal(t *testing.T, i *net.Interface) netip.Addr {
	t.Helper()
	addrs, err := i.Addrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range addrs {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().Is6() && p.Addr().IsLinkLocalUnicast() {
			return p.Addr().WithZone(i.Name)
		}
	}
	t.Fatalf("%s has no link-local address", i.Name)
	return netip.Addr{}
}

// On a link without IPv4, beacons work over IPv6, and their source address can be dialed.
func TestLinkIPv6Alone(t *testing.T) {
	one, two := vethPair(t)
	port := freePort(t)
	a, b := newEar(), newEar()
	ours := openWith(t, Config{Port: port, Interface: "one", Rescan: time.Hour}, a)
	openWith(t, Config{Port: port, Interface: "two", Rescan: time.Hour}, b)
	paths := ours.Paths()
	if len(paths) != 1 || paths[0].Addr() != linkLocal(t, one) || paths[0].Broadcast != netip.MustParseAddr("ff02::1%one") {
		t.Fatalf("paths %+v", paths)
	}
	ours.Send([]byte("hello"))
	p := b.expect(t, "hello")
	if want := linkLocal(t, one).WithZone("two"); p.From.Addr() != want || p.Interface != two.Index {
		t.Errorf("heard from %v on %d, want %v on %d", p.From, p.Interface, want, two.Index)
	}
	if p := a.expect(t, "hello"); p.From.Addr() != linkLocal(t, one) || p.Interface != one.Index {
		t.Errorf("its own heard from %v on %d", p.From, p.Interface)
	}
	if r := chosenReport(ours); r.Sent != 1 || r.Failed != 0 || r.Heard != 1 {
		t.Errorf("report %+v", r)
	}
}

// A beacon is sent over IPv4 and IPv6, each with its own source address. Here, the other
// end only receives IPv6, because the kernel drops IPv4 datagrams from its own addresses.
func TestLinkDualStack(t *testing.T) {
	one, _ := vethPair(t)
	ip(t, "addr", "replace", "10.77.0.1/24", "brd", "+", "dev", "one")
	e := newEar()
	ours := openWith(t, Config{Port: freePort(t), Interface: "one", Rescan: time.Hour}, e)
	ours.Send([]byte("hello"))
	from := map[netip.Addr]bool{}
	for range 3 { // IPv4 also sends a copy to the whole link
		p := e.expect(t, "hello")
		from[p.From.Addr()] = true
		if p.Interface != one.Index {
			t.Errorf("heard on %d", p.Interface)
		}
	}
	if !from[netip.MustParseAddr("10.77.0.1")] || !from[linkLocal(t, one)] {
		t.Errorf("heard from %v", from)
	}
	for _, a := range ours.Report().Addresses {
		wantHeard := uint64(1)
		if a.Broadcast.Is4() {
			wantHeard = 2
		}
		if a.Chosen && (a.Sent != 1 || a.Heard != wantHeard) {
			t.Errorf("report %+v", a)
		}
	}
}

// A host with a different netmask receives only what is sent to the limited broadcast address.
func TestLinkOtherNetmask(t *testing.T) {
	vethPair(t)
	ip(t, "addr", "replace", "10.77.0.1/24", "brd", "+", "dev", "one")
	port := freePort(t)
	lc := net.ListenConfig{Control: shareReceive}
	other, err := lc.ListenPacket(t.Context(), "udp4", fmt.Sprintf("%s:%d", limitedBroadcast, port))
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	_ = other.SetReadDeadline(time.Now().Add(time.Minute))
	ours := openWith(t, Config{Port: port, Interface: "one,!::/0", Rescan: time.Hour}, newEar())
	for i := range byte(33) {
		switch i {
		case 5:
			ours.SendToLink([]byte{i})
			continue
		case 8, 9, 10:
			passTime(ours, 16*time.Second)
		}
		ours.Send([]byte{i})
	}
	for _, want := range []byte{0, 1, 2, 5, 9, 16, 32} {
		var got [1]byte
		if _, _, err := other.ReadFrom(got[:]); err != nil || got[0] != want {
			t.Fatalf("received beacon %d, want %d: %v", got[0], want, err)
		}
	}
}

// passTime makes the last copies to the limited broadcast address older.
func passTime(b *Beacon, d time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, r := range b.addrs {
		r.lastCopied = r.lastCopied.Add(-d)
	}
}

// Only members of a configured group receive its beacons.
func TestLinkOwnGroup(t *testing.T) {
	vethPair(t)
	port := freePort(t)
	a, b := newEar(), newEar()
	cfg := Config{Port: port, Interface: "one,!0.0.0.0/0", Rescan: time.Hour, Multicast: netip.MustParseAddr("ff02::5a52:4500")}
	ours := openWith(t, cfg, a)
	cfg.Interface = "two,!0.0.0.0/0"
	theirs := openWith(t, cfg, b)
	ours.Send([]byte("hello"))
	b.expect(t, "hello")
	v6 := theirs.sockets.v6
	v6.mu.Lock()
	joined, all := 0, len(v6.groups)
	for _, ok := range v6.groups {
		if ok {
			joined++
		}
	}
	v6.mu.Unlock()
	if joined != 2 || all != 2 {
		t.Errorf("%d groups of %d joined, want 2 of 2: the Beacons share a socket", joined, all)
	}
}

// A path disappears and returns with its interface.
func TestLinkDownAndUp(t *testing.T) {
	vethPair(t)
	e := newEar()
	b := openWith(t, Config{Port: freePort(t), Interface: "two,!0.0.0.0/0", Rescan: minRescan}, e)
	for round := range 3 {
		ip(t, "link", "set", "two", "down")
		check.Eventually(t, "no path is left", func() bool { return len(b.Paths()) == 0 })
		b.Send([]byte("nobody hears"))
		ip(t, "link", "set", "two", "up")
		check.Eventually(t, "its beacons are heard again", func() bool {
			b.Send(fmt.Appendf(nil, "round %d", round))
			for len(e.heard) > 0 {
				if p := <-e.heard; string(p.Data) == fmt.Sprintf("round %d", round) {
					return true
				}
			}
			return false
		})
	}
	if v6 := b.sockets.v6; len(v6.groups) != 1 {
		t.Errorf("groups %v", v6.groups)
	}
}
