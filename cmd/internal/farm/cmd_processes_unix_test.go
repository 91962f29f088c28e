//go:build long && unix

package farm

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// newServerProject returns a project in which "sh start" leaves a server in the background. It logs all
// the time, needs a moment to stop, and holds the directory "port" while it runs.
func newServerProject(t *testing.T) *project {
	t.Parallel()
	p := newProject(t, t.TempDir())
	hosttest.WriteFile(t, p.path("server"), `trap 'sleep 0.5; echo stopping; rmdir port; exit' TERM
		echo $$ > pid; while :; do echo log >&2; date > logged; sleep 0.1; done`)
	hosttest.WriteFile(t, p.path("start"), `mkdir port && rm -f logged || exit 1
		"$@" sh server &
		until test -e logged; do sleep 0.1; done`)
	return p
}

func TestASlotIsFreeOnlyAfterItsProcessesHaveExited(t *testing.T) {
	p := newServerProject(t)
	jobs := "sh start\n"
	if _, err := exec.LookPath("setsid"); err == nil && long.Wanted() {
		jobs += "sh start setsid\n"
	}
	code, out, errs := p.call(jobs + "test ! -e port")
	servers := strings.Count(jobs, "\n")
	if code != cli.ExitOK || strings.Count(out, "zyre: stopping processes that") != servers || strings.Count(out, "stopping\n") != servers {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}

func TestAServerOfTheSetupRunsUntilAfterTheTeardown(t *testing.T) {
	long.Only(t)
	p := newServerProject(t)
	const isLogging = "rm logged; until test -e logged; do kill -0 $(cat pid) || exit 1; sleep 0.1; done"
	code, out, errs := p.call("sleep 2; "+isLogging, "--setup=sh start", "--env=A=b", "--teardown="+isLogging+"; echo $A", "--live")
	if code != cli.ExitOK || !strings.Contains(out, "[teardown on ") || !strings.HasSuffix(out, "] b\n") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
	p.wantParts(errs, "--setup left processes in the background", "--setup: stopping processes")
	p.worker.Want("teardown from")
	// The next setup fails unless the server has exited.
	code, _, errs = p.call("kill $(cat pid); while test -e port; do sleep 0.1; done; sleep 1", "--setup=sh start")
	if code != cli.ExitOK || !strings.Contains(errs, "have exited before the end") || strings.Contains(errs, "stopping processes") {
		t.Errorf("exit code %d\n%s", code, errs)
	}
}

func TestARunEndsOnlyAfterTheDaemonsOfItsTeardownHaveExited(t *testing.T) {
	if _, err := exec.LookPath("setsid"); err != nil || runtime.GOOS != "linux" {
		t.Skip("needs Linux and setsid")
	}
	p := newServerProject(t)
	code, out, errs := p.call("true", "--teardown=sh start setsid", "--live")
	if code != cli.ExitOK || !strings.Contains(out, "] stopping\n") {
		t.Errorf("exit code %d; want the teardown's daemon to print \"stopping\" in\n%s%s", code, out, errs)
	}
}

func TestTheDirectoryOfAServerIsKeptWholeInsideASourceDirectory(t *testing.T) {
	long.Only(t)
	t.Parallel()
	p := newProject(t, t.TempDir())
	hosttest.WriteFile(t, p.path("var/source"), "")
	hooks := []string{"--setup=mkdir -p var/db; sleep 600 & echo $! > pid", "--teardown=kill $(cat pid)"}
	p.wantOutput("", "touch var/db/new var/junk", hooks...)
	p.wantOutput("var/db/new var/source", "find var -type f | sort", hooks...)
}

func TestTheDirectoriesOfAServerAreKeptWhole(t *testing.T) {
	long.Only(t)
	p := newServerProject(t)
	const setup = "--setup=mkdir -p db/tables && sh start"
	p.wantOutput("", "touch db/tables/new junk", setup)
	p.wantOutput("new", "ls db/tables; test ! -e junk", setup)
	_, _, errs := p.call("sleep 2", "--setup=sleep 0.5 &")
	p.wantParts(errs, "have exited before the end")
}

func TestFilesKeepTheirOrderOnTheWorker(t *testing.T) {
	t.Parallel()
	p := newProject(t, t.TempDir())
	hosttest.WriteFile(t, p.path("generated"), "code")
	os.Chtimes(p.path("source"), time.Time{}, time.Now().Add(-time.Hour))
	p.wantOutput("generated source", "ls -t")
	os.Chtimes(p.path("source"), time.Time{}, time.Now().Add(time.Hour))
	p.wantOutput("source generated", "ls -t")
}

func TestLiveLinesNameTheirJob(t *testing.T) {
	t.Parallel()
	p := newProject(t, t.TempDir())
	long := "echo one; printf two # " + strings.Repeat("é", 40)
	_, out, _ := p.call("echo a >&2\n"+long, "--live")
	prefix := "[2 …" + strings.Repeat("é", 40) + "] "
	p.wantParts(out, "[1 echo a >&2] a\n", "=== ok echo a", prefix+"one\n")
	_, afterLastLine, _ := strings.Cut(out, prefix+"two\n") // The lines of the other job can come in between.
	p.wantParts(afterLastLine, "=== ok echo one")
	if strings.Count(out, "\n") != 5 {
		t.Errorf("output was repeated:\n%s", out)
	}
	_, out, _ = p.call(`echo a >&2; printf '\377'`, "--live", "--json")
	p.wantParts(out, `{"type":"OUTPUT","job":1,"peer":"`, `"stream":"stderr","text":"a"}`, `"stream":"stdout","text":"","body64":"/w=="}`)
}

func TestFlagsOfTestRunsAreChecked(t *testing.T) {
	t.Parallel()
	p := &project{T: t, dir: t.TempDir(), port: "1"}
	for want, flags := range map[string][]string{
		"--junit-from needs --junit":    {"--junit-from=r.xml"},
		`--junit-from "../r.xml"`:       {"--junit-from=../r.xml", "--junit", p.path("x")},
		"cannot be combined with --raw": {"--live", "--raw"},
		"--teardown is empty":           {"--teardown="},
	} {
		if code, _, errs := p.call("true", flags...); code != cli.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("%q: exit code %d, %s", flags, code, errs)
		}
	}
}
