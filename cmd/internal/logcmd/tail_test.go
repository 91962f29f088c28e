package logcmd

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestAMembersNameSelectsOnlyItsRecords(t *testing.T) {
	policy := access.OfRoster([]access.Member{{Key: curve.Key{1}, Name: "cafe"}, {Key: curve.Key{2}, Name: "mallory"}}, nil, nil)
	f := recordFilter{guard: access.NewGuard(zre.ID{1}, curve.Key{3}, policy, nil)}
	record := func(member, name string, id zre.ID) *zrelog.Record {
		return &zrelog.Record{Node: id, Name: name, Attrs: map[string]any{zrelog.AttrMember: member}}
	}
	for _, c := range []struct {
		who    string
		record *zrelog.Record
		want   bool
	}{
		{"cafe", record("cafe", "laptop", zre.ID{2}), true},
		{"Cafe", record("cafe", "laptop", zre.ID{2}), true},
		{"cafe", record("mallory", "cafe!", zre.ID{2}), false},
		{"cafe", record("mallory", "laptop", zre.ID{0xca, 0xfe}), false},
		{"laptop", record("mallory", "Laptop!", zre.ID{2}), true},
	} {
		if got := f.isFrom(c.record, c.who); got != c.want {
			t.Errorf("--node %s selects %+v: %t, want %t", c.who, c.record, got, c.want)
		}
	}
}

func TestTailPrintsItsLastFoldedRowsWhenItStops(t *testing.T) {
	port := clitest.Port(t)
	tail := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail", "--fold")...)
	tail.Want("collects at")
	if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "log", "write", "pump failed", "--require-store=false")...); code != cli.ExitOK {
		t.Fatalf("log write: exit code %d, %s", code, stderr)
	}
	if code := tail.Interrupt(); code != cli.ExitOK { // The row is younger than foldDelay.
		t.Errorf("exit code %d, %s", code, tail.Stderr)
	}
	if out := tail.Stdout.String(); strings.Count(out, "pump failed") != 1 {
		t.Errorf("want the last row once, got:\n%s", out)
	}
}
