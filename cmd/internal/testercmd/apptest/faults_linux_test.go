//go:build long

package apptest

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var namespaces = flag.Bool("namespaces", false, "also run the tests that take real time, and need namespaces")

func needFlag(t *testing.T) {
	t.Helper()
	if !*namespaces {
		t.Skip("needs -namespaces")
	}
}

func TestEachFaultIsObserved(t *testing.T) {
	needFlag(t)
	t.Parallel()
	program, err := os.Executable()
	check.NoError(t, err)
	for _, c := range []struct {
		kind    Kind
		wifi    bool
		symptom string
		hosts   int // that observe it, at least
	}{
		{Split, false, "a silence is over", 2},
		{Split, true, "a silence is over", 2},
		{Cut, false, "a silence is over", 1},
		{Loss, false, "a gap", 2},
		{Slow, false, "a gap", 2},
		{Slow, true, "a gap", 1},
		{Freeze, false, "a silence is over", 1},
		{Kill, false, "the other begins again", 1},
		{Address, false, `hears 10\.77\.0\.5\d`, 1},
		{Address, true, `hears 10\.77\.0\.5\d`, 1},
	} {
		t.Run(fmt.Sprintf("%s,wifi=%v", c.kind, c.wifi), func(t *testing.T) {
			cfg := Config{Hosts: 2, Duration: 6 * time.Second, Seed: 1, Kinds: []Kind{c.kind}, WiFi: c.wifi}
			r, lines := runScript(t, cfg, Quote("exec", program, probeArg))
			wantVerdict(t, r, "passed", "none ended")
			observers := map[string]bool{}
			for _, match := range regexp.MustCompile(`(host-\d): `+c.symptom).FindAllStringSubmatch(lines, -1) {
				observers[match[1]] = true
			}
			if len(observers) < c.hosts {
				t.Errorf("%d hosts print %q, want %d", len(observers), c.symptom, c.hosts)
			}
		})
	}
}

// runUnicastProbes runs unicastProbe on two hosts, and returns the timeline. The probes start after the
// faults at 0s, with empty ARP caches, because the kill delays them.
func runUnicastProbes(t *testing.T, wifi bool, faults string) string {
	t.Helper()
	program, err := os.Executable()
	check.NoError(t, err)
	cfg := withPlan(t, Config{WiFi: wifi}, "hosts 2\n0s 0.1s kill host-1 host-2\n"+faults)
	r, lines := runScript(t, cfg, "/sbin/ip neigh flush all; "+Quote("exec", program, unicastArg))
	wantVerdict(t, r, "passed", "none ended")
	_, lines, _ = strings.Cut(lines, "restarts\n")
	return lines
}

func TestACutIsOneWayAndOutlastsOtherFaults(t *testing.T) {
	needFlag(t)
	t.Parallel()
	for _, wifi := range []bool{false, true} {
		t.Run(fmt.Sprint("wifi=", wifi), func(t *testing.T) {
			lines := runUnicastProbes(t, wifi, "0s 5s cut host-1 host-2\n0s 1s split host-1\n0s 1s loss 10%")
			during, after, _ := strings.Cut(lines, "the cut is over")
			if !strings.Contains(during, "host-1: received") || strings.Contains(during, "host-2: received") {
				t.Error("during the cut, only host-1 should receive packets")
			}
			if !strings.Contains(after, "host-2: received") {
				t.Error("the cut was not healed")
			}
		})
	}
}

func TestHealingACutLeavesAnotherInPlace(t *testing.T) {
	needFlag(t)
	lines := runUnicastProbes(t, false, "0s 5s cut host-1 host-2\n0s 1s cut host-2 host-1")
	phases := strings.Split(lines, "the cut is over")
	if len(phases) != 3 {
		t.Fatalf("%d cuts were healed, want 2", len(phases)-1)
	}
	if between := phases[1]; !strings.Contains(between, "host-1: received") || strings.Contains(between, "host-2: received") {
		t.Error("after the shorter cut, only host-1 should receive packets")
	}
}

func TestADelayAffectsBothDirections(t *testing.T) {
	needFlag(t)
	const minLatency = 400 * time.Millisecond
	during, after, _ := strings.Cut(runUnicastProbes(t, false, "0s 5s delay host-1 500ms 100ms"), "normal latency")
	lowest := func(lines, host string) time.Duration {
		var latencies []time.Duration
		for _, match := range regexp.MustCompile(host+`: received after (.*)`).FindAllStringSubmatch(lines, -1) {
			latency, err := time.ParseDuration(match[1])
			check.NoError(t, err)
			latencies = append(latencies, latency)
		}
		if len(latencies) == 0 {
			t.Fatalf("%s received nothing", host)
		}
		return slices.Min(latencies)
	}
	for _, host := range []string{"host-1", "host-2"} {
		if lowest(during, host) < minLatency || lowest(after, host) >= minLatency {
			t.Errorf("%s: %v during the delay, and %v after it", host, lowest(during, host), lowest(after, host))
		}
	}
}

// TestTheExamples runs the programs of docs/guide/tester-app.md, with the seed of that page.
func TestTheExamples(t *testing.T) {
	needFlag(t)
	t.Parallel()
	examples, err := filepath.Abs("../../../../examples/notes")
	check.NoError(t, err)
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", bin, examples+"/...").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, c := range []struct {
		program         string
		kinds           []Kind
		settle          time.Duration
		verdict, reason string
	}{
		{"shouted", nil, time.Minute, "passed", "after the faults"},
		{"shouted", []Kind{Split}, 5 * time.Second, "failed", "ended with exit code 1"},
		{"shared", []Kind{Split}, time.Minute, "passed", "after the faults"},
		{"shared", defaultKinds, time.Minute, "passed", "after the faults"},
	} {
		t.Run(c.program+","+FormatKinds(c.kinds), func(t *testing.T) {
			cfg := Config{Hosts: 3, Duration: 10 * time.Second, Settle: c.settle, Seed: 1, Kinds: c.kinds, Check: Quote(examples + "/check.sh")}
			r, _ := runScript(t, cfg, Quote("exec", filepath.Join(bin, c.program)))
			wantVerdict(t, r, c.verdict, c.reason)
			if !r.Checks[0].OK {
				t.Error(r.Checks[0].Got)
			}
		})
	}
}

// publicExecutable returns a copy of the test binary that any user can run. The original is in a private
// directory of "go test".
func publicExecutable(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "apptest.test")
	original, err := os.Executable()
	check.NoError(t, err)
	// Another process writes the copy, because a concurrent fork would inherit the open file and cause ETXTBSY.
	check.NoError(t, copyFiles(t.Context(), path, original))
	for _, name := range []string{filepath.Dir(dir), dir, path} {
		check.NoError(t, os.Chmod(name, 0o755))
	}
	return path
}

// TestWithoutRoot runs other tests as the user nobody, whose PATH lacks /usr/sbin.
func TestWithoutRoot(t *testing.T) {
	needFlag(t)
	if os.Geteuid() != 0 {
		t.Skip("all tests run without root")
	}
	t.Parallel()
	const nobody = 65534
	cmd := exec.Command(publicExecutable(t), "-test.v", "-test.run",
		"TestHostsHave|TestAKillHits|TestAnInterrupt|TestUnprivileged|TestPowerNeedsRoot|TestBothEnds|TestOnlyTheWorkload")
	cmd.Dir = "/"
	cmd.Env = []string{"PATH=/usr/bin:/bin", long.Variable + "=1"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	out, err := cmd.CombinedOutput()
	switch {
	case err == nil && strings.Contains(string(out), namespaceAdvice[:20]):
		t.Skipf("%s", out)
	case err != nil || strings.Count(string(out), "--- PASS") != 7:
		t.Errorf("%v\n%s", err, out)
	}
}
