//go:build long

package logcmd

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// smallDisk returns a directory on a separate file system, and a function that fills it. That function returns
// another, which frees the space.
func smallDisk(t *testing.T) (dir string, fill func() (free func())) {
	t.Helper()
	dir = t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=32m"); err != nil {
		t.Skip("no file system can be mounted here: ", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir, func() func() {
		f, err := os.Create(filepath.Join(dir, "photos"))
		if err != nil {
			t.Fatal(err)
		}
		for err == nil {
			_, err = f.Write(make([]byte, 4096))
		}
		if !errors.Is(err, unix.ENOSPC) {
			t.Error(err)
		}
		return func() {
			if err := errors.Join(f.Close(), os.Remove(f.Name())); err != nil {
				t.Error(err)
			}
		}
	}
}

// collecting is a process that runs zyre log collect.
type collecting struct {
	*exec.Cmd
	stderr *clitest.Output
}

func startCollecting(t *testing.T, db, port string) collecting {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := collecting{exec.CommandContext(clitest.Context(t), self, clitest.OnLoopback(port, "log", "collect", "--db", db)...), clitest.NewOutput()}
	if c.Cmd.Stderr = c.stderr; c.Start() != nil {
		t.Fatal("the collector does not start")
	}
	return c
}

func (c collecting) kill(t *testing.T) {
	t.Helper()
	if err := c.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = c.Wait() // the error only reports that it was killed
}

// TestWeekOfACollector moves the log away every day, fills the disk twice and kills the
// collector five times. Every line of every node must be in one of the files.
func TestWeekOfACollector(t *testing.T) {
	t.Setenv(clitest.AsProgram, "1")
	dir, fill := smallDisk(t)
	port, db := clitest.Port(t), filepath.Join(dir, "mesh.db")
	nodes, logs := reporters(t, port, 2)
	said := 0
	talk := func(lines int) {
		for range lines {
			said++
			for _, log := range logs {
				log.Info(fmt.Sprint("line", said))
			}
		}
	}
	stored := func() {
		for _, n := range nodes {
			awaitStored(t, db, n.ID(), fmt.Sprint("line", said))
		}
	}
	c := startCollecting(t, db, port)
	days := long.Pick(2, 7)
	for day := range days {
		talk(100)
		stored()
		if day%3 == 1 {
			free := fill()
			talk(100)
			if !c.stderr.Await(store.ErrFull.Error()) {
				t.Fatalf("day %d: a full disk is not reported: %s", day, c.stderr)
			}
			free()
			stored()
		}
		moved := filepath.Join(dir, fmt.Sprintf("day%d.db", day))
		if err := os.Rename(db, moved); err != nil {
			t.Fatal(err)
		}
		switch {
		case day == 5: // before the collector notices
			c.kill(t)
			c = startCollecting(t, db, port)
			talk(1)
			stored()
			restoreWAL(t, c, moved)
		case day%2 == 0: // in the middle of these lines
			talk(100)
			stored()
			talk(100)
			c.kill(t)
			talk(100)
			c = startCollecting(t, db, port)
		}
	}
	talk(1)
	stored()
	c.kill(t)
	checkWeek(t, dir, nodes[0].Name(), nodes[1].Name(), days, said)
}

// restoreWAL follows the advice in the collector's warning about the last records of a moved log.
func restoreWAL(t *testing.T, c collecting, moved string) {
	t.Helper()
	_, command, printedRows := strings.Cut(c.stderr.String(), "run mv ")
	if !printedRows {
		t.Fatalf("nothing is said about the last records of %s: %s", moved, c.stderr)
	}
	if err := os.Rename(strings.Fields(command)[0], moved+"-wal"); err != nil {
		t.Fatal(err)
	}
}

// checkWeek reads all logs in dir.
func checkWeek(t *testing.T, dir, one, other string, days, said int) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.db"))
	if err != nil || len(files) != days+1 {
		t.Errorf("want %d files: %q, %v", days+1, files, err)
	}
	found := map[string]bool{}
	for _, file := range files {
		s, err := sqlite.Open(t.Context(), file, sqlite.Options{Existing: true})
		if err != nil {
			t.Fatal(err)
		}
		for e, err := range store.All(t.Context(), s, store.Filter{}) {
			if err != nil {
				t.Fatal(file, err)
			}
			if e.Event == zrelog.Gap {
				t.Errorf("%s: %d records of %s are missing", file, store.Lost(&e.Record), e.Name)
			}
			found[e.Name+" "+e.Text] = true
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
	for line := 1; line <= said; line++ {
		for _, name := range []string{one, other} {
			if !found[fmt.Sprintf("%s line%d", name, line)] {
				t.Errorf("line %d of %s is in no file", line, name)
			}
		}
	}
}
