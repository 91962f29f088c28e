//go:build long && unix

package farm

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestJobsRunInTheCallersTree(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	src := t.TempDir()
	script := func(text string) {
		if err := os.WriteFile(filepath.Join(src, "job.sh"), []byte("#!/bin/sh\nread word\n"+text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	call := func(input string, flags ...string) (int, string, string) {
		return clitest.Execute(t, input, append(clitest.OnLoopback(port, "call", "test", "--each", "--with", src, "--wait", "1m"), flags...)...)
	}
	s := clitest.Start(t, nil, append(clitest.OnLoopback(port, "serve", "test", "--name", "w1", "--workspace", t.TempDir()), "--", "./job.sh")...)
	s.Want("offers test")
	if code, _, errs := call("\n"); code != cli.ExitFailure || !strings.Contains(errs, "--allow-empty") {
		t.Errorf("no jobs: %d, %s", code, errs)
	}

	if code, _, errs := call("a"); code != cli.ExitFailure || !strings.Contains(errs, "./job.sh does not exist") {
		t.Errorf("a command that does not exist: %d, %s", code, errs)
	}
	script(`echo $ZYRE_SERVICE $ZYRE_JOB_NUMBER $word; touch junk "$ZYRE_BUILD_CACHE/kept"`)
	if code, out, errs := call("a\r\n\r\nb\r\n", "--raw"); code != cli.ExitOK || out != "test 1 a\ntest 2 b\n" {
		t.Errorf("%d, %q, %s", code, out, errs)
	}
	script(`ls; ls "$ZYRE_BUILD_CACHE"; echo broken >&2; exit 3`)
	code, out, errs := call("c", "--json", "--joblog", filepath.Join(src, "log"))
	lines := strings.Split(out, "\n")
	var job struct {
		Type, Input, Name, Text, Stderr string
		Exit                            int
	}
	json.Unmarshal([]byte(lines[1]), &job)
	if job.Type != "FAILED" || job.Input != "c" || job.Name != "w1" || job.Text != "job.sh\nkept\n" || job.Stderr != "broken\n" || job.Exit != 3 {
		t.Errorf("%+v in %s", job, out)
	}
	if code != cli.ExitFailure || !strings.Contains(errs, "exit code 3: broken") || !strings.Contains(out, `"SUMMARY","jobs":1,"ok":0,"failed":1`) {
		t.Errorf("%d, %s, %s", code, out, errs)
	}
	_, out, _ = clitest.Execute(t, "", clitest.OnLoopback(port, "services", "--json")...)
	if strings.Contains(out, `"calls"`) && !strings.Contains(out, `"calls":4,"errors":2`) { // A busy machine may not answer in time.
		t.Errorf("services: %s", out)
	}
}

func TestWrongUsageOfAFarm(t *testing.T) {
	for want, args := range map[string]string{
		"--with needs --each":     "call x --with .",
		"remove \"a\"":            "call x --each a",
		"--return needs --with":   "call x --each --return a",
		"--setup needs --with":    "call x --each --setup a",
		"--retries needs --each":  "call x --retries 1",
		"between 0 and 20":        "call x --each --retries 21",
		"stay inside":             "call x --each --with . --return ../a",
		"malformed":               "call x --each --with . --include [",
		"different directories":   "call x --each --with . --results .",
		"are reserved":            "call x --each --env zyre_peer_roles=admin",
		"is not set":              "call x --each --env NO_SUCH_VARIABLE",
		"needs NAME or":           "call x --each --env =a",
		"exceed 64 KiB":           "call x --each --env A=" + strings.Repeat("a", 64<<10),
		"--all and --each":        "call x --each --all",
		"--resume needs --joblog": "call x --each --resume",
		"no such directory":       "call x --each --with no-such-folder",
		"--with is empty":         "call x --each --with=",
		"expected a size":         "serve x --workspace . --workspace-size much -- sh",
		"needs --workspace":       "serve x --workspace-size 1G -- sh",
		"no-such-command":         "serve x --workspace . -- no-such-command",
		"used with an endpoint":   "serve x.y --workspace . -- sh",
	} {
		if code, _, errs := clitest.Execute(t, "", strings.Fields(args)...); code != cli.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d, %s", args, code, errs)
		}
	}
}

// BenchmarkEach runs 2000 jobs of "true", two at once: on a worker, and then by GNU parallel. The
// time of the former includes the start of the caller's node.
func BenchmarkEach(b *testing.B) {
	if version, _ := exec.Command("parallel", "--version").Output(); !strings.Contains(string(version), "GNU") {
		b.Skip("needs GNU parallel")
	}
	self, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	b.Setenv(clitest.AsProgram, "1")
	port := clitest.Port(b)
	worker := exec.CommandContext(b.Context(), self, append(clitest.OnLoopback(port, "serve", "true", "--parallel", "2"), "--", "true")...)
	if err := worker.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { worker.Wait() })
	measure := func(name string, args ...string) float64 {
		cmd := exec.Command(name, args...)
		cmd.Stdin = strings.NewReader(strings.Repeat("job\n", 2000))
		began := time.Now()
		if err := cmd.Run(); err != nil {
			b.Fatal(name, err)
		}
		return time.Since(began).Seconds()
	}
	var ours, theirs float64
	for b.Loop() {
		ours += measure(self, clitest.OnLoopback(port, "call", "true", "--each")...)
		theirs += measure("parallel", "--will-cite", "--jobs", "2", "true")
	}
	b.ReportMetric(ours/float64(b.N), "zyre-s")
	b.ReportMetric(theirs/float64(b.N), "parallel-s")
	b.ReportMetric(theirs/ours, "times-as-fast")
}
