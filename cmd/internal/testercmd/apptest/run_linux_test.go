//go:build long

package apptest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// runScript runs a shell script as the program, and skips the test if this machine can't. It returns
// the timeline as text. The test is interrupted when a line has the word "interrupt".
func runScript(t *testing.T, cfg Config, script string) (*Report, string) {
	t.Helper()
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	cfg.Command = []string{"/bin/sh", "-c", script}
	var lines strings.Builder
	r, err := Run(ctx, cfg, func(e Event) {
		lines.WriteString(e.Label() + ": " + e.Text + "\n")
		if strings.HasPrefix(e.Text, "interrupt") {
			cancel()
		}
	})
	if errors.Is(err, ErrUnsupported) {
		t.Skip(err)
	}
	check.NoError(t, err)
	t.Log("\n" + lines.String())
	return r, lines.String()
}

func wantVerdict(t *testing.T, r *Report, verdict, reason string) {
	t.Helper()
	reasons := r.Incomplete
	for _, c := range r.Checks {
		reasons += "; " + c.Got
	}
	if r.Verdict() != verdict || !strings.Contains(reasons, reason) {
		t.Errorf("%s%s; want %s with %q", r.Verdict(), reasons, verdict, reason)
	}
}

func TestHostsHaveTheirDirectoriesAndTheCheckIsRepeated(t *testing.T) {
	dir := t.TempDir()
	r, lines := runScript(t, Config{
		Hosts: 2, Duration: MinDuration, Settle: time.Minute, Dir: dir,
		Check: "test -f tried || { touch tried; exit 1; }; test -s host-1/me && test -s host-2/me",
	}, `echo "out $ZYRE_TESTER_HOST"; echo err >&2; echo "$ZYRE_TESTER_HOST $ZYRE_INTERFACE" >me`)
	wantVerdict(t, r, "passed", "after the faults")
	for _, want := range []string{"host-1: out 1\n", "host-2: err\n", "check: ended with exit code 1\n", "check: passed\n"} {
		if !strings.Contains(lines, want) {
			t.Errorf("no line %q", want)
		}
	}
	if me, err := os.ReadFile(filepath.Join(dir, "host-2", "me")); string(me) != "2 eth0\n" {
		t.Errorf("host-2/me has %q, %v", me, err)
	}
}

func TestAnErrorOfAProgramEndsTheTest(t *testing.T) {
	r, lines := runScript(t, Config{Hosts: 2, Duration: time.Hour},
		`[ $ZYRE_TESTER_HOST = 1 ] && exec sleep 3600; printf 'last words'; exit 3`)
	wantVerdict(t, r, "failed", "host-2 ended with exit code 3")
	if !strings.Contains(lines, "host-2: last words\n") {
		t.Error("the last words are missing")
	}
}

func TestAProgramThatKillsItselfFails(t *testing.T) {
	r, _ := runScript(t, Config{Hosts: 1, Duration: time.Hour}, "kill -9 0")
	wantVerdict(t, r, "failed", "host-1 ended with signal SIGKILL")
}

func TestAHangingCheckIsStopped(t *testing.T) {
	long.Only(t)
	r, _ := runScript(t, Config{Hosts: 1, Duration: MinDuration, Settle: time.Second / 4, Check: "trap '' TERM; sleep 3600 & wait"}, "sleep 3600")
	wantVerdict(t, r, "failed", "attempt 1 hung")
}

func TestAnInterruptLeavesNothing(t *testing.T) {
	r, lines := runScript(t, Config{Hosts: 1, Duration: time.Hour},
		`(setsid sh -c 'echo "interrupt $PWD "; exec sleep 3600' &); sleep 3600`)
	wantVerdict(t, r, "not complete", "interrupted")
	_, rest, _ := strings.Cut(lines, "interrupt ")
	dir, _, _ := strings.Cut(rest, "/host-1 ")
	if _, err := os.Stat(dir); !strings.Contains(dir, "zyre-app-") || !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the directory %q: %v", dir, err)
	}
	links, err := filepath.Glob("/proc/[0-9]*/cwd")
	check.NoError(t, err)
	if i := slices.IndexFunc(links, func(link string) bool {
		cwd, _ := os.Readlink(link)
		return strings.HasPrefix(cwd, dir+"/")
	}); i >= 0 {
		t.Errorf("the process of %s is left", links[i])
	}
}

// Each run leaves a daemon that holds a lock. The next run gets it only if a kill has hit the daemon.
func TestAKillHitsDaemonsAndKeepsFiles(t *testing.T) {
	long.Only(t)
	r, lines := runScript(t, Config{Hosts: 1, Duration: 2 * time.Second, Settle: time.Minute, Kinds: []Kind{Kill}, Check: "test -f host-1/lock"},
		`exec 9>>lock; flock -n 9 || exit 5; (setsid sleep 3600 &); sleep 3600`)
	wantVerdict(t, r, "passed", "none ended")
	if !strings.Contains(lines, "HEALED: host-1 restarts\n") {
		t.Error("no restart")
	}
}
