//go:build long && linux

package releases

import (
	"bufio"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

var farmPackages = flag.String("farm", "./zre ./internal/base/mono ./internal/base/text/usertext ./internal/base/disk/textfile ./internal/service/wire ./filemq/internal/wire",
	"`packages` that TestFarmOnFiveHosts tests; they must include ./internal/base/text/usertext")

// brokenTest is a file that the test adds to the package brokenPackage.
const (
	brokenPackage = "github.com/zyremesh/go-zyre/internal/base/text/usertext"
	brokenTest    = "package usertext\n\nimport \"testing\"\n\nfunc TestBroken(t *testing.T) { t.Fatal(\"broken a second ago\") }\n"
)

// sampleRoster is test data, but a snapshot would leave it out as a secret.
const sampleRoster = "internal/roster/rosterfile/testdata/v1"

// goTest runs the quick tests of the packages on its standard input.
var goTest = []string{"env", "ZYRE_INTERFACE=lo", "xargs", "go", "test", "-count=1", "-vet=off"}

// jobLine is what "call --each --json" prints for a job.
type jobLine struct {
	Type, Input, Result, Name, Text, Stderr string
}

// TestFarmOnFiveHosts runs tests of this repository on three workers, and kills one. The fifth host
// has a released worker without a workspace. It needs root, and is skipped without.
func TestFarmOnFiveHosts(t *testing.T) {
	old := released(t)
	hosts := newHosts(t, "desk", "w1", "w2", "w3", "old")
	secret := sharePassphrase(hosts)
	desk := hosts["desk"]
	src := desk.path("src")
	copyTree := "mkdir $1 && git ls-files -zco --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C $1"
	output(t, "../../../..", "sh", "-c", copyTree, "sh", src)
	packages := output(t, src, append([]string{"go", "list"}, strings.Fields(*farmPackages)...)...)
	want := testAlone(desk, src, packages)
	want[brokenPackage] = "failed"

	workers := map[string]*exec.Cmd{}
	for _, name := range []string{"w1", "w2", "w3"} {
		workers[name] = hosts[name].withGo(append([]string{current, "serve", "test", "--name", name, "--workspace", "jobs", secret, "--"}, goTest...)...)
		check.NoError(t, workers[name].Start())
		t.Cleanup(func() { workers[name].Wait() })
	}
	hosts["old"].keep(old, "serve", "test", "--json", secret, "--", "touch", "ran")
	check.NoError(t, os.WriteFile(filepath.Join(src, "internal/base/text/usertext/broken_test.go"), []byte(brokenTest), 0o600))

	call := desk.withGo(current, "call", "test", "--each", "--with", src, "--include", sampleRoster, "--idempotent", "--json", secret, wait)
	call.Stdin = strings.NewReader(packages)
	out, err := call.StdoutPipe()
	check.NoError(t, err)
	check.NoError(t, call.Start())
	got := map[string]string{}
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		var job jobLine
		check.NoError(t, json.Unmarshal(lines.Bytes(), &job))
		if job.Result == "" {
			continue
		}
		t.Logf("%s: %s %s", job.Name, job.Result, job.Input)
		if len(got) == 0 {
			check.NoError(t, workers[job.Name].Process.Kill())
		}
		got[job.Input] += job.Result
		if job.Result != want[job.Input] || job.Input == brokenPackage && !strings.Contains(job.Text, "broken a second ago") {
			t.Errorf("%s, want %s:\n%s%s", job.Result, want[job.Input], job.Text, job.Stderr)
		}
	}
	call.Wait()
	if code := call.ProcessState.ExitCode(); code != 1 || !maps.Equal(got, want) || exists(hosts["old"].path("ran")) {
		t.Errorf("exit code %d, %d of %d results; a job on the released worker: %v", code, len(got), len(want), exists(hosts["old"].path("ran")))
	}
}

// testAlone returns the verdict of each package on one host.
func testAlone(h *host, dir, packages string) map[string]string {
	cmd := h.withGo(goTest...)
	cmd.Dir = dir
	cmd.Stdin = strings.NewReader(packages)
	out, _ := cmd.Output()
	verdicts := map[string]string{}
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		if len(words) > 1 && strings.Contains(packages, words[1]+"\n") {
			verdicts[words[1]] = map[string]string{"ok": "ok", "?": "ok", "FAIL": "failed"}[words[0]]
		}
	}
	h.t.Logf("on one host:\n%s", out)
	if verdicts[brokenPackage] != "ok" {
		h.t.Fatalf("%s must pass at first", brokenPackage)
	}
	return verdicts
}

// withGo returns a command that finds the modules and the build cache, and has no time limit.
func (h *host) withGo(args ...string) *exec.Cmd {
	cmd := h.Command(h.t.Context(), args[0], args[1:]...)
	cmd.Dir = h.home
	cmd.Env = []string{"HOME=" + h.home, "PATH=" + os.Getenv("PATH"), "GOPROXY=off", "GOFLAGS=-buildvcs=false"}
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		cmd.Env = append(cmd.Env, name+"="+strings.TrimSpace(output(h.t, "", "go", "env", name)))
	}
	cmd.Stderr = h.t.Output()
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

func output(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	check.NoError(t, err)
	return string(out)
}
