package doctor

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestDoctorNamesTheCause(t *testing.T) {
	long.Only(t)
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
// printedReport is the line of --json.
type printedReport struct {
	Type string `json:"type"`
	zyre.Report
}

func report(t *testing.T, args ...string) printedReport {
	t.Helper()
	code, stdout, stderr := clitest.Execute(t, "", append([]string{"doctor", "--json"}, args...)...)
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	var r printedReport
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &r); code != cli.ExitOK || err != nil || r.Type != "REPORT" || len(lines) != 2 {
		t.Fatalf("exit code %d, %v, stdout %s, stderr %s", code, err, stdout, stderr)
	}
	return r
}

func findingWithCode(r *zyre.Report, code string) (zyre.Finding, bool) {
	i := slices.IndexFunc(r.Findings, func(f zyre.Finding) bool { return f.Code == code })
	if i < 0 {
		return zyre.Finding{}, false
	}
	return r.Findings[i], true
}

func TestDoctorNamesAMissingInterface(t *testing.T) {
	r := report(t, "--interface", "nosuch0", "--port", clitest.Port(t), "--wait", "100ms", "--log-level", "off")
	f, ok := findingWithCode(&r.Report, "no-interface")
	if u, unmatched := findingWithCode(&r.Report, "unmatched-interface"); !ok || f.Severity != zyre.Problem || !unmatched || !strings.Contains(u.Text, "nosuch0") {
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

func TestDoctorOnAHealthyMesh(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	_, id := clitest.StartListen(t, port, "bob")
	// Avoid the standard port, where other programs may send beacons.
	code, stdout, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "doctor", "--wait", "1s")...)
	if code != cli.ExitOK || !strings.Contains(stdout, "1 peer met") || strings.Contains(stdout, "PROBLEM") || !strings.Contains(stdout, id[:6]) {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
}

func TestDoctorWithoutBeacons(t *testing.T) {
	long.Only(t)
	t.Parallel()
	l, _ := clitest.StartListen(t, clitest.Port(t), "bob", "--port", "-1")
	endpoint := clitest.Events(t, l.Stdout.String())[0].Endpoint
	r := report(t, "--interface", "lo", "--port", "-1", "--wait", "2s", "--peer", *endpoint, "--peer", "tcp://no-such-host.invalid:1",
		"--gossip-connect", "tcp://127.0.0.1:1")
	if f, ok := findingWithCode(&r.Report, "static-unreachable"); !ok || !strings.Contains(f.Text, "no-such-host.invalid") {
		t.Errorf("findings %+v", r.Findings)
	}
	if f, ok := findingWithCode(&r.Report, "hub-unreachable"); !ok || !strings.Contains(f.Text, "127.0.0.1:1") {
		t.Errorf("findings %+v", r.Findings)
	}
	if s := r.Static; len(s) != 2 || s[0].Peer.IsZero() || len(r.Peers) != 1 {
		t.Errorf("static %+v, peers %+v", s, r.Peers)
	}
}
