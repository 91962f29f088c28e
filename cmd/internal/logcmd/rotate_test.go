//go:build long

package logcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

func TestRotationLosesAndRepeatsNothing(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	dir := t.TempDir()
	db := filepath.Join(dir, "mesh.db")
	old := filepath.Join(dir, "monday.db")
	nodes, logs := reporters(t, port, 1)
	id := nodes[0].ID()
	collector := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "collect", "--db", db)...)
	logs[0].Info("before")
	awaitStored(t, db, id, "before")

	for i := range 500 {
		logs[0].Info(fmt.Sprint("line", i))
	}
	if code, _, stderr := clitest.Execute(t, "", "log", "rotate", "--db", db, old); code != cli.ExitOK {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	if files, _ := filepath.Glob(old + "*"); len(files) != 1 {
		t.Errorf("the old log is in %q, want one file", files)
	}
	logs[0].Info("after")
	first := awaitStored(t, old, id, "before")
	second := awaitStored(t, db, id, "after")
	for seq := first.oldest; seq <= second.newest; seq++ {
		if times := first.times[seq] + second.times[seq]; times != 1 {
			t.Errorf("record %d is stored %d times", seq, times)
		}
	}
	if code := collector.Interrupt(); code != cli.ExitOK {
		t.Errorf("exit code %d: %s", code, collector.Stderr)
	}
}

func TestARestartAfterARotationRepeatsNothing(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	dir := t.TempDir()
	db := filepath.Join(dir, "mesh.db")
	old := filepath.Join(dir, "monday.db")
	nodes, logs := reporters(t, port, 1)
	collect := func(line string) kept {
		collector := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "collect", "--db", db)...)
		logs[0].Info(line)
		awaitStored(t, db, nodes[0].ID(), line)
		check.Equal(t, "exit code", collector.Interrupt(), cli.ExitOK)
		return awaitStored(t, db, nodes[0].ID(), line)
	}
	first := collect("before")
	code, _, stderr := clitest.Execute(t, "", "log", "rotate", "--db", db, old)
	check.Equal(t, "exit code", code, cli.ExitOK)
	check.Equal(t, "warnings", stderr, "")
	check.Equal(t, "the first record of the new log", collect("after").oldest, first.newest+1)
}

func TestRotateRefusesBadNames(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv(envLogDB, "")
	s, err := sqlite.Open(t.Context(), "mesh.db", sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
	for _, name := range []string{"notes", "killed.db-wal"} {
		if err := os.WriteFile(name, []byte(strings.Repeat("text ", 100)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"old.db":                      "no log specified",
		"--db missing.db old.db":      "missing.db",
		"--db notes old.db":           "not a log database",
		"--db mesh.db notes":          "notes exists",
		"--db mesh.db mesh.db":        "mesh.db exists",
		"--db mesh.db killed.db":      "records of another log",
		"--db mesh.db mesh.db-rotate": "temporary file",
		"--db mesh.db mesh.db-wal":    "temporary file",
		"--db mesh.db nowhere/old.db": "nowhere",
	} {
		code, _, stderr := clitest.Execute(t, "", strings.Fields("log rotate "+args)...)
		if code == cli.ExitOK || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d: %s, want %q", args, code, stderr, want)
		}
		if files, _ := filepath.Glob("*"); len(files) != 3 {
			t.Fatalf("%s: the folder has %q", args, files)
		}
	}
}
