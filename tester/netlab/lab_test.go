package netlab

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// envServe is an environment variable with an address at which the test binary then
// accepts connections, since only programs can run on a host.
const envServe = "ZYRE_NETLAB_SERVE"

func TestMain(m *testing.M) {
	if addr := os.Getenv(envServe); addr != "" {
		serve(addr)
		return
	}
	long.Overlap()
	hosttest.Main(m)
}

// serve accepts connections, and prints when it is ready. It reads addresses from
// standard input, and prints whether they accept a connection within 300 ms.
func serve(addr string) {
	l, err := net.Listen("tcp4", addr)
	if err != nil {
		fmt.Println(err)
		return
	}
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_ = c.Close()
		}
	}()
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		c, err := net.DialTimeout("tcp4", lines.Text(), 300*time.Millisecond)
		if err == nil {
			_ = c.Close()
		}
		fmt.Println(err == nil)
	}
}

func needLab(t *testing.T) {
	t.Helper()
	if err := Able(); err != nil {
		t.Skip(err)
	}
}

// station is a host on which the test binary runs serve.
type station struct {
	*Host
	t   *testing.T
	cmd *exec.Cmd
	in  io.Writer
	out *bufio.Scanner
}

func (s *station) start(ctx context.Context, addr string) {
	s.t.Helper()
	self, err := os.Executable()
	check.NoError(s.t, err)
	s.cmd = s.Command(ctx, self)
	s.cmd.Env = append(os.Environ(), envServe+"="+addr)
	in, err := s.cmd.StdinPipe()
	check.NoError(s.t, err)
	out, err := s.cmd.StdoutPipe()
	check.NoError(s.t, err)
	check.NoError(s.t, s.cmd.Start())
	s.in, s.out = in, bufio.NewScanner(out)
	s.t.Cleanup(func() { _ = in.Close(); _ = s.cmd.Wait() })
	if !s.out.Scan() || s.out.Text() != "ready" {
		s.t.Fatalf("on %s: %s", addr, s.out.Text())
	}
}

func (s *station) reaches(addr string) bool {
	s.t.Helper()
	_, err := fmt.Fprintln(s.in, addr)
	check.NoError(s.t, err)
	if !s.out.Scan() {
		s.t.Fatal("the program on the host has ended")
	}
	return s.out.Text() == "true"
}

func TestCables(t *testing.T) {
	long.Only(t)
	needLab(t)
	ctx := t.Context()
	lab, err := New(ctx)
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, lab.Close()) })
	lan, err := lab.Bridge(ctx)
	check.NoError(t, err)
	var all []*station
	for i := range 2 {
		h, err := lab.Host(ctx)
		check.NoError(t, err)
		check.NoError(t, h.Plug(ctx, "eth0", lan, netip.MustParsePrefix(fmt.Sprintf("10.1.0.%d/24", i+1))))
		s := &station{Host: h, t: t}
		s.start(ctx, "0.0.0.0:7000")
		all = append(all, s)
	}
	a, b := all[0], all[1]
	verify := func(what string, want bool) {
		t.Helper()
		if got := a.reaches("10.1.0.2:7000"); got != want {
			t.Errorf("%s: a reaches b: %v", what, got)
		}
	}
	verify("at first", true)
	for _, d := range []Direction{In, Out, Both} {
		check.NoError(t, a.Cut(ctx, "eth0", d))
		verify("cut "+string(d), false)
		check.NoError(t, a.Mend(ctx, "eth0"))
		verify("mended", true)
	}
	check.NoError(t, a.CutFrom(ctx, "eth0", b.Host, "eth0"))
	verify("cut from b", false)
	check.NoError(t, lab.MendAll(ctx))
	check.NoError(t, lab.Lose(ctx, 1000))
	verify("all lost", false)
	check.NoError(t, lab.MendAll(ctx))
	check.NoError(t, b.Lose(ctx, "eth0", 1000))
	verify("all of b lost", false)
	check.NoError(t, b.Lose(ctx, "eth0", 0))
	verify("none of b lost", true)
	check.NoError(t, b.Down(ctx, "eth0"))
	verify("down", false)
	check.NoError(t, b.Up(ctx, "eth0"))
	verify("up again", true)
	check.NoError(t, b.AddAddr(ctx, "eth0", netip.MustParsePrefix("10.1.0.12/24")))
	if !a.reaches("10.1.0.12:7000") {
		t.Error("b is not reached at its second address")
	}
	check.NoError(t, b.Renumber(ctx, "eth0", netip.MustParsePrefix("10.1.0.12/24"), netip.MustParsePrefix("10.1.0.22/24")))
	if a.reaches("10.1.0.12:7000") || !a.reaches("10.1.0.22:7000") {
		t.Error("b did not change its address")
	}
}

// TestSweep checks that a run removes the namespaces of processes that have ended, and no
// others.
func TestSweep(t *testing.T) {
	needLab(t)
	ctx := t.Context()
	self, err := thisProcess()
	check.NoError(t, err)
	dead := owner{pid: self.pid, started: "1", pidSpace: self.pidSpace} // an earlier process with our number
	foreign := owner{pid: self.pid, started: "1", pidSpace: "1"}.namespaceName(1, "h2")
	check.NoError(t, ip(ctx, "", "netns add "+foreign))
	defer func() { check.NoError(t, removeNamespace(ctx, foreign)) }()
	check.NoError(t, ip(ctx, "", "netns add "+dead.namespaceName(1, "h1")))
	lab, err := New(ctx) // New removes what is left
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, lab.Close()) })
	check.NoError(t, Sweep(ctx))
	list, err := pipe(ctx, "", "ip", "netns", "list")
	check.NoError(t, err)
	if strings.Contains(list, dead.namespaceName(1, "h1")) {
		t.Error("a dead process's namespace is still there")
	}
	if !strings.Contains(list, foreign) {
		t.Error("the namespace of a process that we cannot see was removed")
	}
	if !strings.Contains(list, lab.bridgeNamespace) {
		t.Error("our own namespace was removed")
	}
}

func TestCloseKillsRunningProcesses(t *testing.T) {
	needLab(t)
	lab, err := New(t.Context())
	check.NoError(t, err)
	h, err := lab.Host(t.Context())
	check.NoError(t, err)
	cmd := h.Command(t.Context(), "cat") // it runs forever, as its input does not end
	in, err := cmd.StdinPipe()
	check.NoError(t, err)
	defer func() { _ = in.Close() }()
	out, err := cmd.StdoutPipe()
	check.NoError(t, err)
	check.NoError(t, cmd.Start())
	_, err = in.Write([]byte("x"))
	check.NoError(t, err)
	_, err = out.Read(make([]byte, 1)) // it runs inside the namespace
	check.NoError(t, err)
	check.NoError(t, lab.Close())
	if err := cmd.Wait(); err == nil {
		t.Error("the program ended by itself")
	}
	check.NoError(t, lab.Close())
}

func TestNamespaceNamesIdentifyTheOwner(t *testing.T) {
	o := owner{pid: 4711, started: "99", pidSpace: "4026531836"}
	if got, ok := ownerOf("zyre-lab-4711-99-3-h12-"); !ok || got != (owner{pid: 4711, started: "99"}) {
		t.Errorf("a name without a PID namespace: %v %v", got, ok)
	}
	if got, ok := ownerOf(o.namespaceName(3, "h12")); !ok || got != o {
		t.Errorf("%v %v", got, ok)
	}
	for _, name := range []string{"", "default", "zyre-lab-", "zyre-lab-x-1-1-h1", "zyre-lab--1-1-1-h1", "zyre-interop-12", "zyre-lab-1-1-1"} {
		if _, ok := ownerOf(name); ok {
			t.Errorf("%q is mistaken for one of ours", name)
		}
	}
	if o.alive() {
		t.Error("process 4711, started at boot, is alive")
	}
}

func TestRules(t *testing.T) {
	f := faults{loss: 50, cut: map[portPair]bool{
		{from: "p1-eth0"}: true, {to: "p1-eth0"}: false, {from: "p2-eth0", to: "p3-eth0"}: true,
	}}
	const want = `table bridge zyre {
}
delete table bridge zyre
table bridge zyre {
 chain wires {
  type filter hook forward priority 0
  iifname "p1-eth0" drop
  numgen random mod 1000 <= 49 drop
  ether type arp accept
  icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
  iifname "p2-eth0" oifname "p3-eth0" drop
 }
}
`
	if got := f.rules(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
