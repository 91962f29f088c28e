package doctorcmd

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/process"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestDoctorNamesTheCause(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	_, id := clitest.StartListen(t, port, "bob", "--cluster", "red")
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "doctor", "--cluster", "blue", "--wait", "1500ms")...)
	if code != cli.ExitOK || stderr != "" {
		t.Fatalf("exit code %d, stderr %q", code, stderr)
	}
	for _, want := range []string{"PROBLEM: bob (" + id[:6] + ")", `cluster "red"`, `"blue"`, "--cluster", "INTERFACE", "127.0.0.1/8", "REFUSED"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("no %q in\n%s", want, stdout)
		}
	}
}

// report runs "doctor --json" and returns its report.
func report(t *testing.T, args ...string) jsonReport {
	t.Helper()
	code, stdout, stderr := clitest.Execute(t, "", append([]string{"doctor", "--json"}, args...)...)
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	var r jsonReport
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &r); code != cli.ExitOK || err != nil || r.Type != "REPORT" || len(lines) != 2 {
		t.Fatalf("exit code %d, %v, stdout %s, stderr %s", code, err, stdout, stderr)
	}
	return r
}

func finding(r *zyre.Report, code string) (zyre.Finding, bool) {
	i := slices.IndexFunc(r.Findings, func(f zyre.Finding) bool { return f.Code == code })
	if i < 0 {
		return zyre.Finding{}, false
	}
	return r.Findings[i], true
}

func TestDoctorNamesAMissingInterface(t *testing.T) {
	r := report(t, "--interface", "nosuch0", "--port", clitest.Port(t), "--wait", "100ms", "--log-level", "off")
	f, ok := finding(&r.Report, "no-interface")
	if u, unmatched := finding(&r.Report, "unmatched-interface"); !ok || f.Severity != zyre.Problem || !unmatched || !strings.Contains(u.Text, "nosuch0") {
		t.Errorf("findings %+v", r.Findings)
	}
}

func TestCheckFailsOnAProblem(t *testing.T) {
	t.Parallel()
	args := []string{"doctor", "-i", "nosuch0", "-p", clitest.Port(t), "--wait", "100ms", "--log-level", "off"}
	for want, more := range map[int][]string{cli.ExitOK: nil, cli.ExitFailure: {"--check"}} {
		code, stdout, stderr := clitest.Execute(t, "", append(slices.Clone(args), more...)...)
		if code != want || !strings.Contains(stdout, "PROBLEM: ") || stderr != "" {
			t.Errorf("%q: exit code %d, want %d; stdout %q, stderr %q", more, code, want, stdout, stderr)
		}
	}
	port := clitest.Port(t)
	clitest.StartListen(t, port, "bob")
	if code, stdout, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "doctor", "--check", "--wait", "500ms")...); code != cli.ExitOK {
		t.Errorf("a healthy mesh: exit code %d, stdout %q", code, stdout)
	}
}

func TestSeveritiesHaveColors(t *testing.T) {
	for severity, want := range map[zyre.Severity]string{zyre.Problem: "\x1b[31mPROBLEM\x1b[0m", zyre.Warning: "\x1b[33mWARNING\x1b[0m"} {
		if got := colored(severity, console.Palette{On: true}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDoctorOfAHealthyMesh(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	_, id := clitest.StartListen(t, port, "bob")
	// Use another port than the standard one, where other programs may send beacons.
	code, stdout, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "doctor", "--wait", "1s")...)
	if code != cli.ExitOK || !strings.Contains(stdout, "1 peer met") || strings.Contains(stdout, "PROBLEM") || !strings.Contains(stdout, id[:6]) {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
}

func TestDoctorWithoutBeacons(t *testing.T) {
	t.Parallel()
	l, _ := clitest.StartListen(t, clitest.Port(t), "bob", "--port", "-1")
	endpoint := clitest.Events(t, l.Stdout.String())[0].Endpoint
	r := report(t, "--interface", "lo", "--port", "-1", "--wait", "2s", "--peer", *endpoint, "--peer", "tcp://no-such-host.invalid:1",
		"--gossip-connect", "tcp://127.0.0.1:1")
	if f, ok := finding(&r.Report, "static-unreachable"); !ok || !strings.Contains(f.Text, "no-such-host.invalid") {
		t.Errorf("findings %+v", r.Findings)
	}
	if f, ok := finding(&r.Report, "hub-unreachable"); !ok || !strings.Contains(f.Text, "127.0.0.1:1") {
		t.Errorf("findings %+v", r.Findings)
	}
	if s := r.Static; len(s) != 2 || s[0].Peer.IsZero() || len(r.Peers) != 1 {
		t.Errorf("static %+v, peers %+v", s, r.Peers)
	}
}

// earsOn returns a listener without sockets, and a function that passes beacons to its handler.
func earsOn(port int) (*portListener, func(id byte, port, iface int)) {
	e := &portListener{port: port}
	return e, func(id byte, to, iface int) {
		b := zre.Beacon{ID: zyre.ID{id}, Port: 41000}
		e.handleBeacon(b.Append(nil), netip.MustParseAddr("10.0.0.2"), to, iface)
	}
}

func TestBeaconsToAnotherPort(t *testing.T) {
	lan := func() *zyre.Report {
		return &zyre.Report{ID: zyre.ID{0xEE}, Interfaces: []zyre.InterfaceReport{
			{Name: "eth0", Index: 2, Addresses: []zyre.AddressReport{{Own: true}}},
			{Name: "docker0", Index: 3, Addresses: []zyre.AddressReport{{}}},
		}}
	}
	e, hear := earsOn(5670)
	for range 3 {
		hear(0xA0, 5671, 2)
		hear(0xA0, 5670, 2) // a beacon that the node hears itself
		hear(0xEE, 5672, 2) // a beacon of this node
		hear(0xB0, 5673, 3) // an interface that the node doesn't use
	}
	r := lan()
	e.conclude(r)
	if len(r.Findings) != 1 || r.Findings[0].Code != "other-port" || r.Findings[0].Severity != zyre.Problem ||
		r.Findings[0].Peer != (zyre.ID{0xA0}) || !strings.Contains(r.Findings[0].Text, "1 node beacons on UDP port 5671 (A00000 at 10.0.0.2), and this node on 5670") {
		t.Errorf("%+v", r.Findings)
	}
	// A second mesh on the network is only a warning, as this node has a peer.
	r = lan()
	r.Peers = []zyre.PeerReport{{ID: zyre.ID{0xD0}}}
	e.conclude(r)
	if len(r.Findings) != 1 || r.Findings[0].Severity != zyre.Warning {
		t.Errorf("%+v", r.Findings)
	}
	// A peer of this node may send beacons to another port too.
	r = lan()
	r.Peers = []zyre.PeerReport{{ID: zyre.ID{0xA0}}}
	if e.conclude(r); len(r.Findings) != 0 {
		t.Errorf("%+v", r.Findings)
	}
	for i := range 2000 {
		hear(byte(i), 6000+i, 2)
	}
	if len(e.strays) != maxStray {
		t.Errorf("%d strays kept", len(e.strays))
	}
}

func TestEarsHearNearbyPorts(t *testing.T) {
	port, err := process.FreePort()
	if err != nil {
		t.Fatal(err)
	}
	e := listenAround(port, "lo")
	defer e.close()
	if want := 2*portRange + 2*portRange + 1; len(e.ports) != want {
		t.Errorf("%d ports, want %d", len(e.ports), want)
	}
	b, err := beacon.Open(beacon.Config{Port: port + 3, Interface: "lo"}, portHandler{&portListener{port: port + 3}, port + 3})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	heard := func() bool {
		b.Send(zre.Beacon{ID: zyre.ID{0xA0}, Port: 1}.Append(nil))
		e.mu.Lock()
		defer e.mu.Unlock()
		return slices.ContainsFunc(e.strays, func(s strayBeacon) bool { return s.id == zyre.ID{0xA0} && s.port == port+3 })
	}
	for ctx := clitest.Context(t); !heard(); {
		if ctx.Err() != nil {
			t.Fatal("not heard")
		}
	}
}
