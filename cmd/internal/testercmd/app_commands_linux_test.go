//go:build long

package testercmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func writeAppFile(t *testing.T, path, content string, mode os.FileMode) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), mode); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestTesterAppRunsACheckThatTheProgramCreates(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	dir := t.TempDir()
	program := writeAppFile(t, filepath.Join(dir, "program"), "echo 'echo verified' >../verify; chmod +x ../verify", 0o644)
	code, stdout, stderr := testerApp(t, "--hosts", "1", "--faults", "none", "--duration", "1s", "--dir", dir,
		"--check", `"./verify"`, "sh", program)
	if code != cli.ExitOK || !strings.Contains(stdout, "| verified") {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
}

func TestTesterAppExplainsWhyItCannotStart(t *testing.T) {
	dir := t.TempDir()
	file := func(name, content string) string { return writeAppFile(t, filepath.Join(dir, name), content, 0o644) }
	file("bin/sh", "") // The absolute path /bin/sh must not resolve to this file.
	for want, args := range map[string][]string{
		"chmod +x":                       {file("script", "")},
		"sh -c 'LINE'":                   {"sleep 1"},
		"--check: invalid shell command": {"--check", "./absent; if", "true"},
		"quote its name":                 {"--workload", "./absent", "--check", "./missing", "true"},
		`"./second" not found`:           {"--workload", "/bin/sh; ./second", "true"},
		`--check: file "./missing"`:      {"--check", "./missing", "true"},
		`--ready: file "bin/missing"`:    {"--ready", "bin/missing", "true"},
		`file "missing.sh"`:              {"sh", "missing.sh"},
		`file "./server"`:                {"sh", "-c", "exec ./server"},
		"pass --hosts 5":                 {"--plan", file("hosts.plan", "1s 2s kill host-5"), "true"},
		"before the start":               {"--plan", file("times.plan", "5s 2s kill host-1"), "true"},
	} {
		code, stdout, stderr := testerApp(t, append([]string{"--dir", dir}, args...)...)
		if code != cli.ExitUsage || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("%q: exit code %d, stdout %s, stderr %s; want %s", args, code, stdout, stderr, want)
		}
	}
}

func TestTesterAppSavesInjectedFaultsAfterAFailure(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	t.Setenv(clitest.AsProgram, "yes")
	t.Setenv("PATH", "/bin") // Only the tester provides zyre, unless it is installed there.
	dir := t.TempDir()
	const inject = "zyre tester inject 1m freeze host-2"
	code, stdout, stderr := testerApp(t, "--faults", "none", "--duration", "1h", "--dir", dir, "--workload", inject+"; "+inject, "true")
	if code != cli.ExitFailure || !strings.Contains(stdout, "workload ended with exit code 1") || !strings.Contains(stdout, "still affected") {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
	plan, err := os.ReadFile(filepath.Join(dir, "faults.plan"))
	if strings.Count(string(plan), " freeze host-2\n") != 1 || !strings.Contains(string(plan), "\ninject off ") {
		t.Errorf("the plan: %v\n%s", err, plan)
	}
}

// The readiness command makes the requests, because a workload might not finish them on a busy machine.
func TestTesterAppFailsIfAllInjectionsAreRefused(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	t.Setenv(clitest.AsProgram, "yes")
	t.Setenv("PATH", "/bin")
	page := filepath.Join(t.TempDir(), "run.html")
	const requests = "zyre tester inject 1s kill host-1; zyre tester inject; zyre tester inject --for 1s; test $? = 2"
	code, stdout, stderr := testerApp(t, "--json", "--html", page, "--hosts", "1", "--faults", "none", "--duration", "1s", "--ready", requests, "true")
	const want = "0 injected, 3 refused: only the --workload"
	if code != cli.ExitFailure || !strings.Contains(stdout, `"type":"APP","ok":false`) || !strings.Contains(stdout, want) {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
	if html, err := os.ReadFile(page); !strings.Contains(string(html), want) {
		t.Errorf("the page lacks the refusals: %v", err)
	}
}
