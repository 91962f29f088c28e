package skew_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/skew"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

var a, b, c = zre.ID{1}, zre.ID{2}, zre.ID{3}

const ms = int64(time.Millisecond)

// recordAt returns a record of node at a true time in ms, if its clock is ahead by that
// number of ms.
func recordAt(at, ahead int64, node, peer zre.ID, e zrelog.Event, group string) zrelog.Record {
	return zrelog.Record{Time: (at + ahead) * ms, Received: (at + 3) * ms, Node: node, Peer: peer, Event: e, Group: group}
}

func shown(lines []skew.Line) string {
	var s []string
	for _, l := range lines {
		text := fmt.Sprint(l.At / ms)
		for _, r := range []*zrelog.Record{l.A, l.B} {
			if r == nil {
				text += " -"
			} else {
				text += " " + r.Event.String() + r.Group
			}
		}
		s = append(s, text)
	}
	return strings.Join(s, "; ")
}

func TestSkewIsEstimatedFromEnters(t *testing.T) {
	records := []zrelog.Record{
		recordAt(100, 0, a, b, zrelog.Enter, ""), recordAt(102, 5000, b, a, zrelog.Enter, ""),
		recordAt(500, 0, a, b, zrelog.Evasive, ""), recordAt(510, 0, a, c, zrelog.Enter, ""), recordAt(520, 0, c, a, zrelog.Enter, ""),
		recordAt(900, 0, a, b, zrelog.Exit, ""), recordAt(901, 5000, b, a, zrelog.Exit, ""),
		recordAt(2000, 5000, b, a, zrelog.Enter, ""), recordAt(2004, 0, a, b, zrelog.Enter, ""),
		recordAt(3000, 5000, b, a, zrelog.Silent, ""),
	}
	lines, e := skew.Align(records, a, b)
	if e.Pairs != 2 || e.BothWays || e.Ahead < 4990*time.Millisecond || e.Ahead > 5010*time.Millisecond || e.Within != skew.Handshake {
		t.Errorf("%+v", e)
	}
	if got, want := shown(lines), "100 ENTER ENTER; 500 EVASIVE -; 900 EXIT EXIT; 2004 ENTER ENTER; 2998 - SILENT"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestBothDirectionsCancelLatency(t *testing.T) {
	const behind = -70_000
	records := []zrelog.Record{
		// Groups joined before two nodes connect are reported when they do.
		recordAt(-9000, 0, a, zre.ID{}, zrelog.Join, "OLD"), recordAt(-5000, behind, b, a, zrelog.Join, "OLD"),
		recordAt(-5000, 0, a, b, zrelog.Enter, ""), recordAt(-5000, behind, b, a, zrelog.Enter, ""),
	}
	for i := range int64(9) {
		at := 1000 * i
		records = append(records, recordAt(at, 0, a, zre.ID{}, zrelog.Join, "G"), recordAt(at+40, behind, b, a, zrelog.Join, "G"),
			recordAt(at+300, behind, b, zre.ID{}, zrelog.Leave, "H"), recordAt(at+340, 0, a, b, zrelog.Leave, "H"))
	}
	send, recv := recordAt(9500, 0, a, b, zrelog.Send, ""), recordAt(9540, behind, b, a, zrelog.Recv, "")
	other := recordAt(9501, 0, a, b, zrelog.Send, "")
	send.Attrs, recv.Attrs = map[string]any{zrelog.AttrBytes: int64(7)}, map[string]any{zrelog.AttrBytes: int64(7)}
	lines, e := skew.Align(append(records, other, send, recv), a, b)
	if !e.BothWays || e.Pairs != 19 || e.Ahead != behind*time.Millisecond || e.Within != 40*time.Millisecond {
		t.Errorf("%+v", e)
	}
	if got := shown(lines); !strings.HasSuffix(got, "9500 SEND RECV; 9501 SEND -") || !strings.Contains(got, "-9000 JOINOLD JOINOLD") || strings.Count(got, "JOING JOING") != 9 || strings.Count(got, "LEAVEH LEAVEH") != 9 {
		t.Errorf("got %s", got)
	}
}

func TestNothingInCommon(t *testing.T) {
	lines, e := skew.Align([]zrelog.Record{recordAt(1, 0, a, b, zrelog.Enter, ""), recordAt(60_000, 0, b, a, zrelog.Enter, "")}, a, b)
	if e.Pairs != 0 || e.Ahead != 0 || shown(lines) != "1 ENTER -; 60000 - ENTER" {
		t.Errorf("%+v, %s", e, shown(lines))
	}
	if lines, e := skew.Align(nil, a, b); len(lines) != 0 || e.Pairs != 0 {
		t.Errorf("%v %+v", lines, e)
	}
}
