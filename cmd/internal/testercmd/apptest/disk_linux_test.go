//go:build long

package apptest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// writeOnce is a program that writes one file with a flush and one without, on its first start only.
const writeOnce = `test -e flushed || { rm obsolete; echo data >flushed; sync flushed .; echo data >cached; }; exec sleep 3600`

func TestPowerLosesOnlyUnflushedData(t *testing.T) {
	needFlag(t)
	t.Parallel()
	for kind, wantCached := range map[Kind]string{Power: "", Kill: "data\n"} {
		t.Run(string(kind), func(t *testing.T) {
			dir := t.TempDir()
			check.NoError(t, os.Mkdir(filepath.Join(dir, "host-1"), 0o777))
			for _, name := range []string{"own", "obsolete"} {
				check.NoError(t, os.WriteFile(filepath.Join(dir, "host-1", name), []byte("mine\n"), 0o644))
			}
			r, _ := runScript(t, withPlan(t, Config{
				Dir:          dir,
				Ready:        "test -s host-1/cached && test -s host-2/cached",
				ReadyTimeout: time.Minute,
				Workload:     "exec sleep 3600 <host-1/flushed", // keeps the file system busy
				Check:        "test -s host-1/flushed && test -s host-2/cached && echo late >host-1/late",
			}, "hosts 2\nduration 1s\n0.5s 0.6s "+string(kind)+" host-1\n0.7s 0.8s "+string(kind)+" host-1"), writeOnce)
			wantVerdict(t, r, "passed", "after the faults")
			for name, want := range map[string]string{"flushed": "data\n", "cached": wantCached, "own": "mine\n", "obsolete": "", "late": "late\n"} {
				if got, _ := os.ReadFile(filepath.Join(dir, "host-1", name)); string(got) != want {
					t.Errorf("%s contains %q, want %q", name, got, want)
				}
			}
		})
	}
}

// The test calls only the guard, never the shutdown itself.
func TestTheShutdownGuardRejectsOtherFileSystems(t *testing.T) {
	needFlag(t)
	if err := checkDisks(); err != nil {
		t.Skip(err)
	}
	m, err := newImage(t.TempDir())
	check.NoError(t, err)
	m.loop, err = attachLoop(m.file)
	check.NoError(t, err)
	defer m.close()
	other, err := os.Open(t.TempDir())
	check.NoError(t, err)
	defer other.Close()
	if err := m.checkContains(other); err == nil || !strings.Contains(err.Error(), "not on the tester's loop device") {
		t.Errorf("got %v", err)
	}
}

func TestPowerNeedsRoot(t *testing.T) {
	if os.Geteuid() == 0 {
		t.Skip("TestWithoutRoot runs this test")
	}
	cfg := Config{Hosts: 1, Duration: MinDuration}
	if err := cfg.CheckSupport(); err != nil {
		t.Skip(err)
	}
	cfg.Kinds = []Kind{Power}
	if _, err := Run(t.Context(), cfg, nil); err == nil || !strings.Contains(err.Error(), "needs root") {
		t.Errorf("got %v", err)
	}
}
