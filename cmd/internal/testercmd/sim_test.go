package testercmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestTesterSim(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sim.trace")
	code, stdout, stderr := clitest.Execute(t, "", "tester", "sim", "--seed", "42", "--trace", file)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
	for _, want := range []string{"1 seed from 42, ", "  faults ", " reported lost", "  hash ", "\n0 violations\n"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("stdout lacks %q:\n%s", want, stdout)
		}
	}
	for _, tt := range []struct{ args, want string }{
		{"", " up name na"},
		{"--node nb --kind ENTER", " ENTER "},
		{"--peer na --kind EXIT,ENTER --json", `"type":"ENTER"`},
		{"--pair na,nb", "- HELLO seq 1 "},
		{"--check --simulated", "0 violations"},
	} {
		code, stdout, stderr := clitest.Execute(t, "", append([]string{"tester", "show", file}, strings.Fields(tt.args)...)...)
		if code != cli.ExitOK || !strings.Contains(stdout, tt.want) {
			t.Errorf("show %s: exit code %d, stderr %s, stdout %.300s", tt.args, code, stderr, stdout)
		}
	}
	svg := filepath.Join(t.TempDir(), "pair.svg")
	if code, _, stderr := clitest.Execute(t, "", "tester", "show", file, "--pair", "na,nb", "--svg", svg); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %s", code, stderr)
	}
	if b, err := os.ReadFile(svg); err != nil || !strings.HasPrefix(string(b), "<svg ") {
		t.Errorf("%v, %.40s", err, b)
	}
}

func TestTesterSimSeedsHaveOneHash(t *testing.T) {
	hash := func() string {
		_, stdout, _ := clitest.Execute(t, "", "tester", "sim", "--seed", "7", "--seeds", "5", "--nodes", "3", "--duration", "3s", "--profile", "lan", "--json")
		lines := strings.Split(strings.TrimSpace(stdout), "\n")
		var last struct {
			Type, Hash    string
			Seeds, Failed int
		}
		if err := json.Unmarshal([]byte(lines[len(lines)-1]), &last); err != nil || last.Seeds != 5 || last.Failed != 0 {
			t.Fatalf("%v, %s", err, stdout)
		}
		return last.Hash
	}
	if a, b := hash(), hash(); a != b || len(a) != 64 {
		t.Errorf("%q and %q", a, b)
	}
}

func TestTesterSimUsage(t *testing.T) {
	for _, args := range []string{
		"sim --nodes 1", "sim --profile space", "sim --duration 1ms", "sim --seeds 0", "sim --seeds 2 --trace x", "sim now",
		"show", "show x --pair a", "show x --svg y", "show a b",
	} {
		if code, _, stderr := clitest.Execute(t, "", append([]string{"tester"}, strings.Fields(args)...)...); code != cli.ExitUsage {
			t.Errorf("%q: exit code %d, stderr %s", args, code, stderr)
		}
	}
	if code, _, _ := clitest.Execute(t, "", "tester", "show", "/nonexistent"); code != cli.ExitFailure {
		t.Errorf("a file that is not there: exit code %d", code)
	}
}
