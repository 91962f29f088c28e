package logcmd

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

func TestForwardedLinesAreFiledWithinKeep(t *testing.T) {
	t.Parallel()
	port, db := clitest.Port(t), filepath.Join(t.TempDir(), "mesh.db")
	collector := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "collect", "--db", db, "--keep", "7d")...)
	collector.Want("collects at")
	var lines strings.Builder
	for _, days := range []int{2, 8, 31} {
		fmt.Fprintf(&lines, "time=%s msg=days%d\n", time.Now().UTC().AddDate(0, 0, -days).Format(time.RFC3339), days)
	}
	code, _, stderr := clitest.Execute(t, lines.String(), clitest.OnLoopback(port, "log", "write", "--parse", "--original-time", "--wait", "1m", "-")...)
	check.Equal(t, "exit code after "+stderr, code, cli.ExitOK)
	check.Equal(t, "advice to upgrade in "+stderr, strings.Contains(stderr, "upgrade"), false)

	s := check.Must(sqlite.Open(t.Context(), db, sqlite.Options{ReadOnly: true}))
	defer s.Close()
	got := map[string]zrelog.Filing{}
	for _, e := range check.Must(s.Query(t.Context(), store.Filter{Text: "days*"})).Entries {
		got[e.Text] = e.Filing
	}
	check.Equal(t, "filings", got, map[string]zrelog.Filing{"days2": zrelog.FileByTime, "days8": zrelog.FileByArrival, "days31": zrelog.FileByClock})
}
