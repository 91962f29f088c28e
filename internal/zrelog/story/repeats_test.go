package story

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestARowShowsThatItsRecordsDiffer(t *testing.T) {
	lines := func(texts ...string) (all []zrelog.Record) {
		for _, text := range texts {
			all = append(all, zrelog.Record{Event: zrelog.Text, Level: zrelog.Info, Text: text})
		}
		return all
	}
	withStatus := func(status int64) zrelog.Record {
		return zrelog.Record{Event: zrelog.Text, Text: "done", Attrs: map[string]any{"status": status, "path": "/"}}
	}
	gap := func(lost int64) zrelog.Record {
		return zrelog.Record{Event: zrelog.Gap, Attrs: map[string]any{zrelog.AttrLost: lost}}
	}
	long := strings.Repeat("1", maxEarlierBytes)
	for name, c := range map[string]struct {
		records []zrelog.Record
		want    string
	}{
		"equal":    {lines("status 200", "status 200"), "status 200 (2 times in under 1 s)"},
		"statuses": {lines("status 500", "status 503", "status 200"), "status 200 (Last of 3 similar lines in under 1 s; earlier ones had 500, 503)"},
		"back":     {lines("ok 0", "ok 1", "ok 0", "ok 1"), "ok 1 (Last of 4 similar lines in under 1 s; earlier ones had 0, 1)"},
		"several":  {lines("7 of 9: 1", "8 of 9: 0"), "8 of 9: 0 (Last of 2 similar lines in under 1 s; earlier ones had 7/1)"},
		"many": {
			lines("1", "2", "3", "4", "5", "6", "7"),
			"7 (Last of 7 similar lines in under 1 s; earlier ones had 1, 2, 3, 4, 5 and other numbers)",
		},
		"long":             {lines(long+"1", long+"2"), long + "2 (Last of 2 similar lines in under 1 s; earlier ones had other numbers)"},
		"equal attributes": {[]zrelog.Record{withStatus(200), withStatus(200)}, "done (2 times in under 1 s)"},
		"attributes": {
			[]zrelog.Record{withStatus(500), withStatus(200), withStatus(200)},
			"done (Last of 3 similar lines in under 1 s; their attributes differ)",
		},
		"levels": {append(lines("done"), zrelog.Record{Event: zrelog.Text, Level: zrelog.Error, Text: "done"}), "done () done ()"},
		"gaps":   {[]zrelog.Record{gap(900), gap(1)}, "901 ()"},
	} {
		s := New()
		for _, r := range c.records {
			r.Node, r.Name, r.Run, r.Received = id(1), "n1", 1, begin
			change, _ := ChangeOf(&r)
			s.Add(&change)
		}
		var got []string
		for _, row := range s.Rows() {
			if row.Kind == Line || row.Kind == Lost {
				got = append(got, fmt.Sprintf("%s (%s)", row.Text, row.Detail()))
			}
		}
		check.Equal(t, name, strings.Join(got, " "), c.want)
	}
}
