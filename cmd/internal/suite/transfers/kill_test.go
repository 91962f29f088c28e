//go:build long

package transfers

import (
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// track keeps copying a directory, however often it is killed.
func TestTrackSurvivesKills(t *testing.T) {
	long.Only(t)
	w := newKillWorld(t)
	w.survives(killsOr(3), w.edit, [][]string{{"track", w.source, w.inbox, "--json", "--log-level", "off"}})
}

// Two nodes publish and one receives. Any of them may be killed.
func TestPublishSurvivesKills(t *testing.T) {
	long.Only(t)
	w := newKillWorld(t)
	w.sendDelay = time.Second       // publish --stay waits until a changed file is stable
	t.Setenv("TMPDIR", t.TempDir()) // killed publishers leave files there
	port := clitest.Port(t)
	roles := [][]string{clitest.OnLoopback(port, "receive", w.inbox, "--json", "--name", "r", "--log-level", "off")}
	for _, name := range []string{"alice", "bob"} {
		w.write(name, 1<<20)
		path := filepath.Join(w.source, name)
		roles = append(roles, clitest.OnLoopback(port, "publish", path, "--stay", "--json", "--name", name, "--log-level", "off"))
	}
	w.survives(killsOr(4), func() {
		if name := []string{"alice", "bob"}[w.rng.IntN(2)]; w.arrived(name) {
			w.write(name, w.rng.IntN(16<<20))
		}
	}, roles)
}

// survives kills the processes at random points, one at a time, while the published files
// change. No incomplete file may get its final name, and in the end the inbox must equal the
// source. Each role is the arguments of a process.
func (w *killWorld) survives(kills int, edit func(), roles [][]string) {
	running := make([]*killableProcess, len(roles))
	start := func() {
		for i, args := range roles {
			if running[i] == nil {
				running[i] = w.spawn(args...)
			}
		}
	}
	before, counted := loopbackBytes(w.t)
	for range kills {
		edit()
		start()
		w.awaitArrival(w.rng.Int64N(12 << 20))
		victim := w.rng.IntN(len(roles))
		kill(running[victim])
		running[victim] = nil
		w.checkNoPartialFiles()
	}
	start()
	w.until(w.same)
	if w.t.Failed() || !counted {
		return
	}
	after, _ := loopbackBytes(w.t)
	w.sentOnce(kills, after-before)
}

// awaitArrival waits until the inbox has grown by this many bytes. It gives up after a few seconds,
// because there may be less to send.
func (w *killWorld) awaitArrival(bytes int64) {
	timer := time.NewTimer(w.sendDelay + time.Duration(w.rng.IntN(4000))*time.Millisecond)
	defer timer.Stop()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for last, come := size(w.inbox), int64(0); come < bytes; {
		select {
		case <-tick.C:
			now := size(w.inbox)
			come += max(0, now-last)
			last = now
		case <-timer.C:
			return
		}
	}
}

// size returns the total size of all files in a directory, including incomplete ones.
func size(dir string) (sum int64) {
	_ = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			if info, err := d.Info(); err == nil {
				sum += info.Size()
			}
		}
		return nil // ignore files that were just removed
	})
	return sum
}

// loopbackBytes returns the number of bytes sent over loopback. ok is false if other programs may
// use it too. "make kills" runs the tests in a network namespace with no other interface, where the
// count is reliable.
func loopbackBytes(t *testing.T) (n int64, ok bool) {
	all, err := net.Interfaces()
	if err != nil || len(all) != 1 || os.Getenv(killsEnv) == "" {
		return 0, false
	}
	text, err := os.ReadFile("/proc/self/net/dev")
	if err != nil {
		return 0, false
	}
	_, line, ok := strings.Cut(string(text), "lo:")
	fields := strings.Fields(line)
	if !ok || len(fields) == 0 {
		t.Fatalf("no loopback in\n%s", text)
	}
	if n, err = strconv.ParseInt(fields[0], 10, 64); err != nil {
		t.Fatal(fmt.Errorf("loopback: %w", err))
	}
	return n, true
}
