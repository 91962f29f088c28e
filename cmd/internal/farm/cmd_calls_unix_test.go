//go:build long && unix

package farm

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestACommandIsAService(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	run := func(args ...string) (int, string, string) {
		t.Helper()
		return clitest.Execute(t, "", clitest.OnLoopback(port, append(args, "--wait", "20s")...)...)
	}
	s := clitest.Start(t, nil, append(clitest.OnLoopback(port, "serve", "upper", "--name", "worker"), "--", "tr", "a-z", "A-Z")...)
	s.Want("worker")
	if code, out, errs := run("call", "upper", "hello", "world"); code != cli.ExitOK || out != "HELLO WORLD\n" {
		t.Errorf("call: %d, %q, %s", code, out, errs)
	}
	if code, out, _ := run("call", "upper", "--json", "hi"); code != cli.ExitOK || !strings.Contains(out, `"type":"ANSWER"`) || !strings.Contains(out, `"text":"HI"`) {
		t.Errorf("call --json: %d, %s", code, out)
	}
	if code, out, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "services")...); code != cli.ExitOK || !strings.Contains(out, "upper") || !strings.Contains(out, "worker") {
		t.Errorf("services: %d, %s", code, out)
	}

	f := clitest.Start(t, nil, append(clitest.OnLoopback(port, "serve", "print"), "--", "sh", "-c", "echo no paper >&2; exit 3")...)
	f.Want("offers print")
	if code, _, errs := run("call", "print"); code != cli.ExitFailure || !strings.Contains(errs, "no paper") {
		t.Errorf("a command that fails: %d, %s", code, errs)
	}
	if code := s.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
}

func TestANameMeansTheNodeThatOffersTheService(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	clitest.Start(t, nil, append(clitest.OnLoopback(port, "serve", "other", "--name", "d7"), "--", "true")...).Want("offers other")
	s := clitest.Start(t, nil, append(clitest.OnLoopback(port, "serve", "up", "--name", "d7"), "--", "printf", "ok")...)
	s.Want("offers up")
	code, out, errs := clitest.Execute(t, "", clitest.OnLoopback(port, "call", "up", "--to", "d7", "--raw", "--wait", "20s")...)
	if code != cli.ExitOK || out != "ok" {
		t.Errorf("exit code %d, %q, %s", code, out, errs)
	}
	code, _, errs = clitest.Execute(t, "", clitest.OnLoopback(port, "call", "down", "--to", "d7", "--wait", "100ms")...)
	if code != cli.ExitFailure || !strings.Contains(errs, `among the nodes that offer "down"`) {
		t.Errorf("a service that it does not offer: exit code %d, %s", code, errs)
	}
}

func TestWrongUsage(t *testing.T) {
	for want, args := range map[string][]string{
		"no-such-command":   {"serve", "x", "--", "no-such-command"},
		"expected one NAME": {"serve", "x"},
		"a b":               {"serve", "a b", "--", "sh"},
		"--raw prints":      {"call", "x", "--all", "--raw"},
		"--all and --to":    {"call", "x", "--all", "--to", "y"},
	} {
		if code, _, errs := clitest.Execute(t, "", args...); code != cli.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("%q: exit code %d, %s", args, code, errs)
		}
	}
	if code, _, errs := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "call", "nobody", "--wait", "10ms")...); code != cli.ExitFailure || !strings.Contains(errs, `no node offers "nobody"; no other nodes were found`) {
		t.Errorf("an unknown service: exit code %d, %s", code, errs)
	}
}

func TestACallFailsAtItsTimeoutAndWhenItsInstanceLeaves(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	started := filepath.Join(t.TempDir(), "started")
	if err := syscall.Mkfifo(started, 0o600); err != nil {
		t.Fatal(err)
	}
	serve := clitest.OnLoopback(port, "serve", "slow", "--drain", "1ms")
	s := clitest.Start(t, nil, append(serve, "--", "sh", "-c", `cat >"$0"; exec sleep 600`, started)...)
	s.Want("offers slow")
	call := clitest.Start(t, nil, clitest.OnLoopback(port, "call", "slow", "request", "--wait", "1m")...)
	clitest.WantFile(t, started, "request") // It blocks until the handler runs.
	began := time.Now()
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "call", "slow", "--wait", "1m", "--timeout", "200ms")...)
	if code != cli.ExitFailure || time.Since(began) >= clitest.Timeout {
		t.Errorf("with --timeout: exit code %d, %s", code, stderr)
	}
	s.Interrupt()
	if code := call.Exit(); code != cli.ExitFailure {
		t.Errorf("after the instance has left: exit code %d, %s", code, call.Stderr)
	}
}
