package testercmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/tester/trace"
)

func TestTesterSwarm(t *testing.T) {
	long.Only(t)
	if hosttest.RanInChild(t) {
		return
	}
	t.Setenv(clitest.AsProgram, "yes")
	file := filepath.Join(t.TempDir(), "swarm.trace")
	duration := long.Pick("1s", "2s")
	code, stdout, stderr := clitest.Execute(t, "", "tester", "swarm", "--nodes", "4", "--duration", duration, "--settle", "10s", "--seed", "5", "--trace", file)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
	for _, want := range []string{"4 nodes for " + duration + ", seed 5\n", " started, ", "at the end, all nodes connected within ", "\n0 violations\n"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("stdout lacks %q:\n%s", want, stdout)
		}
	}
	records := 0
	if err := trace.Each(file, func(*history.Record) error { records++; return nil }); err != nil || records < 50 {
		t.Errorf("the trace has %d records, %v", records, err)
	}
}

func TestTesterSwarmAsJSON(t *testing.T) {
	long.Only(t)
	t.Setenv(clitest.AsProgram, "yes")
	code, stdout, stderr := clitest.Execute(t, "", "tester", "swarm", "--nodes", "2", "--duration", "1s", "--settle", "10s", "--seed", "6", "--json")
	var line struct {
		Type       string
		Violations int
		Starts     int
		Discovery  struct{ Count int }
	}
	if err := json.Unmarshal([]byte(stdout), &line); err != nil || code != cli.ExitOK {
		t.Fatalf("exit code %d, %v, stdout %s, stderr %s", code, err, stdout, stderr)
	}
	if line.Type != "SWARM" || line.Violations != 0 || line.Starts < 2 || line.Discovery.Count < 2 {
		t.Errorf("%+v", line)
	}
}

func TestTesterAgentAndRun(t *testing.T) {
	long.Only(t)
	t.Setenv(clitest.AsProgram, "yes")
	t.Setenv(tokenVariable, "secret")
	port, mesh := clitest.Port(t), clitest.Port(t)
	page := filepath.Join(t.TempDir(), "report.html")
	agent := clitest.Start(t, nil, clitest.OnLoopback(port, "tester", "agent", "--name", "lab1")...)
	agent.Want("READY   lab1")
	text := "name: pair\nduration: 1s\nmesh: {port: " + mesh + "}\nnodes: [{name: cook, count: 2, talk: {greet: true}}]\n" +
		"faults: [{at: 300ms, do: kill, nodes: 'cook-1@*'}]\nexpect: {delivered: 2}\n"
	code, stdout, stderr := clitest.Execute(t, text, clitest.OnLoopback(port, "tester", "run", "-", "--html", page)...)
	if code != cli.ExitOK || !strings.HasPrefix(stdout, "pair: all as expected\n") {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
	if html, err := os.ReadFile(page); err != nil || !strings.Contains(string(html), "<svg") {
		t.Errorf("the page: %v, %d bytes", err, len(html))
	}
	// A test fails if an expected event doesn't happen.
	code, stdout, stderr = clitest.Execute(t, strings.Replace(text, "delivered: 2", "delivered: 1000000", 1), clitest.OnLoopback(port, "tester", "run", "-", "--json")...)
	var r struct{ Checks []struct{ OK bool } }
	if err := json.Unmarshal([]byte(stdout), &r); err != nil || code != cli.ExitFailure || !strings.Contains(stderr, "the test failed") || len(r.Checks) != 3 || r.Checks[2].OK {
		t.Errorf("exit code %d, %v, %+v, stderr %s", code, err, r, stderr)
	}
	if code := agent.Interrupt(); code != cli.ExitOK {
		t.Errorf("agent: exit code %d, stderr %s", code, agent.Stderr)
	}
}

func TestTesterCluster(t *testing.T) {
	long.Only(t)
	if hosttest.RanInChild(t) {
		return
	}
	if code, stdout, _ := clitest.Execute(t, "", "tester", "cluster", "--list"); code != cli.ExitOK || !strings.Contains(stdout, "cut-in-5s") {
		t.Errorf("--list: exit code %d, %s", code, stdout)
	}
	t.Setenv(clitest.AsProgram, "yes")
	code, stdout, stderr := clitest.Execute(t, "", "tester", "cluster", "--scenario", "crash", "--hosts", "3")
	if netlab.Able() != nil {
		if code != cli.ExitFailure || !strings.Contains(stderr, "needs root on Linux") {
			t.Errorf("exit code %d, stderr %s", code, stderr)
		}
		return
	}
	if code != cli.ExitOK || !strings.Contains(stdout, "1 of 1 scenarios passed, on 3 hosts") {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
}

func TestViolationsAreAFailure(t *testing.T) {
	if err := violated(0); err != nil {
		t.Error(err)
	}
	if err := violated(2); err == nil || !strings.Contains(err.Error(), "2 violations") {
		t.Error(err)
	}
	var b strings.Builder
	printViolation(console.NewPrinter(&b, false), "at 2s, rule gap: \x1b[2J")
	printViolation(console.NewPrinter(&b, true), "at 2s")
	const want = `VIOLATION at 2s, rule gap: \x1b[2J` + "\n" + `{"type":"VIOLATION","text":"at 2s"}` + "\n"
	if b.String() != want {
		t.Errorf("%q, want %q", b.String(), want)
	}
}

func TestTesterUsage(t *testing.T) {
	for _, args := range []string{
		"", "dance", "swarm --nodes 1", "swarm --nodes 5000", "swarm --duration 0s", "swarm --settle 0s", "swarm now",
		"cluster --hosts 2", "cluster --hosts 1000", "cluster --scenario dance", "cluster --quick --scenario crash", "cluster --parallel 0",
		"agent --name a/b", "agent --team ", "run", "run /nonexistent", "run -",
	} {
		args := append([]string{"tester"}, strings.Fields(args)...)
		if strings.HasSuffix(strings.Join(args, " "), "--team") {
			args = append(args, "")
		}
		if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitUsage {
			t.Errorf("%q: exit code %d, stderr %s", args, code, stderr)
		}
	}
}

func TestTesterMutate(t *testing.T) {
	long.Only(t)
	code, stdout, stderr := clitest.Execute(t, "", "tester", "mutate", "--nodes", "3", "--duration", "1s", "--settle", "60s", "--seed", "4", "--secure")
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
	for _, want := range []string{"3 nodes, CURVE, for 1s, seed 4\n", "; 0 forged, 0 duplicated", "\n0 violations\n"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("stdout lacks %q:\n%s", want, stdout)
		}
	}
	code, stdout, stderr = clitest.Execute(t, "", "tester", "mutate", "--nodes", "2", "--duration", "1s", "--settle", "60s", "--json")
	var line struct {
		Type               string
		Sessions, Received int
		Changes            []struct{ Kind string }
	}
	if err := json.Unmarshal([]byte(stdout), &line); err != nil || code != cli.ExitOK {
		t.Fatalf("exit code %d, %v, stdout %s, stderr %s", code, err, stdout, stderr)
	}
	if line.Type != "MUTATE" || line.Sessions < 2 || line.Received == 0 || len(line.Changes) != 6 {
		t.Errorf("%+v", line)
	}
	if code, _, _ := clitest.Execute(t, "", "tester", "mutate", "--nodes", "1"); code != cli.ExitUsage {
		t.Errorf("one node: exit code %d", code)
	}
}

// The text of a plan must not control the terminal, neither in errors nor in the report.
func TestPlansCannotControlTheTerminal(t *testing.T) {
	t.Setenv(tokenVariable, "secret")
	const title = `name: "\e]0;pwn\a\e[2J"` + "\n"
	for _, text := range []string{`duration: "\ec\e]0;pwn\a"`, title + "duration: 1s\nnodes: [{name: a}]"} {
		args := clitest.OnLoopback(clitest.Port(t), "tester", "run", "-", "--wait", "50ms")
		_, stdout, stderr := clitest.Execute(t, text, args...)
		if all := stdout + stderr; strings.ContainsAny(all, "\x1b\a") || !strings.Contains(all, `\x1b]0;pwn`) {
			t.Errorf("%q", all)
		}
	}
}
