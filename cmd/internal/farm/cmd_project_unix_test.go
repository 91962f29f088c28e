//go:build long && unix

package farm

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A project is a directory, and a worker that runs each of its jobs as a shell script.
type project struct {
	*testing.T
	dir, port string
	worker    *clitest.Command
}

func newProject(t *testing.T, workspace string) *project {
	p := &project{T: t, dir: filepath.Join(t.TempDir(), "my app"), port: clitest.Port(t)}
	hosttest.WriteFile(t, p.path("source"), "")
	p.worker = clitest.Start(t, nil, append(clitest.OnLoopback(p.port, "serve", "test", "--workspace", workspace, "--allow-setup"), "--", "sh")...)
	p.worker.Want("offers test")
	return p
}

func (p *project) path(name string) string { return filepath.Join(p.dir, name) }

func (p *project) call(jobs string, flags ...string) (code int, stdout, stderr string) {
	defer p.awaitUnlocked(flags)
	return clitest.Execute(p.T, jobs, append(clitest.OnLoopback(p.port, "call", "test", "--each", "--with", p.dir, "--wait", "1m"), flags...)...)
}

// awaitUnlocked waits until the job log and the results directory of a finished call are unlocked. All
// tests share one process, so a child that another test has just forked holds their locks until its exec.
func (p *project) awaitUnlocked(flags []string) {
	paths := []string{filepath.Join(defaultResults, tree.ResultsIndexFile)}
	if i := slices.Index(flags, "--joblog"); i >= 0 {
		paths = append(paths, flags[i+1])
	}
	if i := slices.Index(flags, "--results"); i >= 0 {
		paths = append(paths, filepath.Join(flags[i+1], tree.ResultsIndexFile))
	}
	for _, path := range paths {
		if f, err := os.Open(path); err == nil {
			syscall.Flock(int(f.Fd()), syscall.LOCK_EX)
			syscall.Flock(int(f.Fd()), syscall.LOCK_UN) // Unlike Close, this also affects a child's copy.
			f.Close()
		}
	}
}

func (p *project) wantOutput(want, jobs string, flags ...string) {
	p.Helper()
	if code, out, errs := p.call(jobs, append(flags, "--raw")...); code != cli.ExitOK || strings.Join(strings.Fields(out), " ") != want {
		p.Errorf("%s: exit code %d and %q, want %q\n%s", jobs, code, out, want, errs)
	}
}

func TestGitFindsOnlyTheCallersRepository(t *testing.T) {
	outer := t.TempDir()
	if exec.Command("git", "init", outer).Run() != nil {
		t.Skip("needs git")
	}
	p := newProject(t, filepath.Join(outer, "jobs"))
	exec.Command("git", "init", p.dir).Run()
	t.Setenv("GIT_DIR", filepath.Join(outer, ".git"))
	p.wantOutput("none none", `git status || echo none; env -i PATH="$PATH" git status || echo none; git diff --no-index source source`)
	p.wantOutput("my app", `basename "$(git rev-parse --show-toplevel)"`, "--include", ".git")
}

func TestTheOutputOfASetupIsKept(t *testing.T) {
	t.Parallel()
	p := newProject(t, t.TempDir())
	const setup = "--setup=mkdir -p deps && echo $N >> deps/runs"
	p.wantOutput("1 1", "cat deps/runs\ncat deps/runs; touch junk deps/junk ../junk", setup, "--env=N=1")
	p.wantOutput("source", "ls")
	os.Remove(p.path("source"))
	p.wantOutput("1 2 deps junk runs my app", "cat deps/runs; ls; ls deps; ls ..", setup, "--env=N=2")
}

func TestVariablesAreNotReported(t *testing.T) {
	t.Setenv("TOKEN", "hunter2")
	p := newProject(t, t.TempDir())
	code, out, reports := p.call("echo $TOKEN; echo bad $TOKEN >&2; exit 1", "--env=TOKEN", "--retries=1", "--log-level=debug",
		"--junit", p.path("xml"), "--joblog", p.path("log"))
	for _, name := range []string{"xml", "log"} {
		text, _ := os.ReadFile(p.path(name))
		reports += string(text)
	}
	p.worker.Want("bad ***")
	if code != cli.ExitFailure || !strings.Contains(out, "bad hunter2") || strings.Contains(reports, "hunter2") {
		t.Errorf("exit code %d\n%s\n%s", code, out, reports)
	}
}

func TestAFlakyJobIsReportedEverywhere(t *testing.T) {
	t.Parallel()
	p := newProject(t, t.TempDir())
	const job = "test -e seen && echo pass > out && exit; touch seen; echo fail | tee out; exit 1"
	flags := []string{"--retries=1", "--return=out", "--results", p.path("r"), "--junit", p.path("xml"), "--joblog", p.path("log")}
	for _, c := range [][]string{
		{"--jobs=1", "=== RETRIED", "\nfail\n=== FLAKY", "1 flaky; 1 file returned", "<flakyFailure", `failures="0"`},
		{"--json", `"result":"ok"`, `"flaky":true,"retried":[{"type":"FAILED"`, `"ok":1,"flaky":1`, `r/1/out"]`},
		{"--resume", "1 flaky; 1 from the job log"},
	} {
		code, out, errs := p.call(job, append(flags, c[0])...)
		xml, _ := os.ReadFile(p.path("xml"))
		for _, want := range c[1:] {
			if all := out + errs + string(xml); code != cli.ExitOK || !strings.Contains(all, want) {
				t.Errorf("exit code %d; want %q in\n%s", code, want, all)
			}
		}
		clitest.WantFile(t, p.path("r/1/out"), "pass\n")
		clitest.WantFile(t, p.path("r/retried/1-1/out"), "fail\n")
	}
	if code, _, errs := p.call("true\n"+job, append(flags, "--resume")...); code != cli.ExitFailure || !strings.Contains(errs, "job 2 was job 1") {
		t.Errorf("resuming a changed list: exit code %d, %s", code, errs)
	}
	p.wantOutput("log source xml", "ls")
}

func TestResumeNoticesDeletedResults(t *testing.T) {
	t.Parallel()
	p := newProject(t, t.TempDir())
	const job = "echo ran | tee out"
	flags := []string{"--return=out", "--results", p.path("r"), "--joblog", p.path("log"), "--resume"}
	p.wantOutput("ran", job, flags...)
	p.wantOutput("", job, flags...)
	os.RemoveAll(p.path("r"))
	if code, out, errs := p.call(job, flags...); code != cli.ExitFailure || out != "" || !strings.Contains(errs, "no longer in") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
	p.wantOutput("ran", job, append(flags, "--idempotent")...)
	p.wantOutput("", job, flags...)
	clitest.WantFile(t, p.path("r/1/out"), "ran\n")
}

func TestResumeCountsOnlyResultsOfTheSameFilesAndOptions(t *testing.T) {
	t.Parallel()
	p := newProject(t, t.TempDir())
	const job = "echo $(cat source)$MODE | tee out"
	resume := func(more ...string) []string {
		return append([]string{"--return=out", "--results", p.path("r"), "--joblog", p.path("log"), "--resume"}, more...)
	}
	wantRefusal := func(flags ...string) {
		t.Helper()
		if code, out, errs := p.call("echo new\n"+job, resume(flags...)...); code != cli.ExitUsage || out != "" || !strings.Contains(errs, "omit --resume") {
			t.Errorf("%q: exit code %d\n%s%s", flags, code, out, errs)
		}
	}
	hosttest.WriteFile(t, p.path("source"), "a")
	p.wantOutput("a", job, resume()...)
	hosttest.WriteFile(t, p.path("source"), "b")
	wantRefusal()
	p.wantOutput("b", job, resume("--idempotent")...)
	p.wantOutput("", job, resume()...)

	hosttest.WriteFile(t, p.path("source"), "a") // The log has this result, but its returned file was replaced.
	if code, _, errs := p.call(job, resume()...); code != cli.ExitFailure || !strings.Contains(errs, "no longer in") {
		t.Errorf("exit code %d, %s", code, errs)
	}
	p.wantOutput("a", job, resume("--idempotent")...)
	clitest.WantFile(t, p.path("r/1/out"), "a\n")
	p.wantOutput("a", job, resume("--idempotent", "--return=source")...)

	wantRefusal("--setup=true")
	wantRefusal("--env=MODE=1")
	p.wantOutput("a1", job, resume("--idempotent", "--env=MODE=1", "--env=OTHER=")...)
	p.wantOutput("", job, resume("--env=OTHER=", "--env=MODE=1")...)
	wantRefusal("--env=MODE=2", "--env=OTHER=")
}

func TestEachSelectsWorkersByAList(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	for _, name := range []string{"w1", "w2", "w2", "w3"} {
		clitest.Start(t, nil, append(clitest.OnLoopback(port, "serve", "test", "--name", name), "--", "sh")...).Want("offers test")
	}
	// Each job waits until three are running, so it takes all selected workers to finish one.
	job := fmt.Sprintf("cd '%s'; touch $$; until [ $(ls | wc -l) -ge 3 ]; do sleep 0.01; done\n", t.TempDir())
	call := clitest.OnLoopback(port, "call", "test", "--each", "--json")
	code, out, errs := clitest.Execute(t, strings.Repeat(job, 12), append(call, "--wait=1m", "--to=w1,w2", "--to=absent")...)
	if code != cli.ExitOK || strings.Contains(out, `"name":"w3"`) || !strings.Contains(out, `"name":"w1"`) {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}

func TestResultsInASourceDirectoryAreRejected(t *testing.T) {
	t.Parallel()
	p := newProject(t, t.TempDir())
	hosttest.WriteFile(t, p.path("src/main.c"), "")
	if code, _, errs := p.call("true", "--return=out", "--results", p.path("src")); code != cli.ExitFailure || !strings.Contains(errs, "src/main.c") {
		t.Errorf("exit code %d, %s", code, errs)
	}
	p.wantOutput("main.c", "ls -A src", "--results", p.path("src"))
}

func (p *project) wantParts(text string, parts ...string) {
	p.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			p.Errorf("want %q in\n%s", part, text)
		}
	}
}
