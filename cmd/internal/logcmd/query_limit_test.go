package logcmd

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestTheDefaultLimitDoesNotCutOutputForPrograms(t *testing.T) {
	db := filepath.Join(t.TempDir(), "mesh.db")
	s := check.Must(sqlite.Open(t.Context(), db, sqlite.Options{}))
	records := make([]zrelog.Record, 150)
	for i := range records {
		at := int64(i+1) * 1e9
		records[i] = zrelog.Record{Time: at, Received: at, Node: zyre.ID{1}, Run: 1, Level: zrelog.Info, Event: zrelog.Text, Text: "pump"}
	}
	check.NoError(t, s.Append(t.Context(), records))
	check.NoError(t, s.Close())
	for flags, want := range map[string]int{"--json": 150, "--csv": 150, "": 150, "--first": 150, "--json --limit=100": 100, "--first --limit=100": 100} {
		code, stdout, stderr := clitest.Execute(t, "", append([]string{"log", "query", "--db", db}, strings.Fields(flags)...)...)
		check.Equal(t, "exit code of "+flags, code, cli.ExitOK)
		check.Equal(t, "records with "+flags, strings.Count(stdout, "pump"), want)
		check.Equal(t, "a note with "+flags, strings.Contains(stderr, "raise --limit"), want < len(records))
	}
}
