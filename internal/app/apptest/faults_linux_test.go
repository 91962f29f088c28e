package apptest

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

var namespaces = flag.Bool("namespaces", false, "also run the tests that take real time, and need namespaces")

func needFlag(t *testing.T) {
	t.Helper()
	if !*namespaces {
		t.Skip("needs -namespaces")
	}
}

func TestEachFaultIsFelt(t *testing.T) {
	needFlag(t)
	t.Parallel()
	program, err := os.Executable()
	must(t, err)
	for _, c := range []struct {
		kind  Kind
		wifi  bool
		felt  string
		hosts int // that feel it, at least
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
			r, lines := play(t, cfg, Quote("exec", program, probeArg))
			wantVerdict(t, r, "passed", "none ended")
			feeling := map[string]bool{}
			for _, match := range regexp.MustCompile(`(host-\d): `+c.felt).FindAllStringSubmatch(lines, -1) {
				feeling[match[1]] = true
			}
			if len(feeling) < c.hosts {
				t.Errorf("%d hosts print %q, want %d", len(feeling), c.felt, c.hosts)
			}
		})
	}
}

// TestTheExamples runs the programs of docs/guide/tester-app.md, with the seed of that page.
func TestTheExamples(t *testing.T) {
	needFlag(t)
	t.Parallel()
	examples, err := filepath.Abs("../../../examples/notes")
	must(t, err)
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
		{"shared", allKinds, time.Minute, "passed", "after the faults"},
	} {
		t.Run(c.program+","+FormatKinds(c.kinds), func(t *testing.T) {
			cfg := Config{Hosts: 3, Duration: 10 * time.Second, Settle: c.settle, Seed: 1, Kinds: c.kinds, Check: Quote(examples + "/check.sh")}
			r, _ := play(t, cfg, Quote("exec", filepath.Join(bin, c.program)))
			wantVerdict(t, r, c.verdict, c.reason)
			if !r.Checks[0].OK {
				t.Error(r.Checks[0].Got)
			}
		})
	}
}

// TestWithoutRoot runs other tests as the user nobody, whose PATH lacks /usr/sbin.
func TestWithoutRoot(t *testing.T) {
	needFlag(t)
	if os.Geteuid() != 0 {
		t.Skip("all tests run without root")
	}
	t.Parallel()
	const nobody = 65534
	cmd := exec.Command(self, "-test.v", "-test.run", "TestHostsHave|TestAKillHits|TestAnInterrupt")
	cmd.Dir = "/"
	cmd.Env = []string{"PATH=/usr/bin:/bin"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	out, err := cmd.CombinedOutput()
	switch {
	case err == nil && strings.Contains(string(out), needsNamespaces[:20]):
		t.Skipf("%s", out)
	case err != nil || strings.Count(string(out), "--- PASS") != 3:
		t.Errorf("%v\n%s", err, out)
	}
}
