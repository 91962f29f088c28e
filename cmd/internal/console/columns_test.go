package console

import (
	"errors"
	"strings"
	"testing"
)

func TestTableTruncatesOneLongCell(t *testing.T) {
	var out strings.Builder
	rows := [][]string{{"NAME", "HEADERS", "END"}, {"big", "X=" + strings.Repeat("H", 60_000), "1"}, {"日本", "-", "2"}}
	p := NewPrinter(&out, false)
	p.W.terminal = true
	if err := errors.Join(WriteTable(p.W, rows, 0, 1), p.Flush()); err != nil {
		t.Fatal(err)
	}
	want := "NAME  HEADERS" + strings.Repeat(" ", maxCell-len("HEADERS")+2) + "END\n" +
		"big   X=" + strings.Repeat("H", maxCell-3) + "…  1\n" +
		"日本  -" + strings.Repeat(" ", maxCell-1+2) + "2\n"
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", out.String(), want)
	}
}

func TestTableFitsItsTerminal(t *testing.T) {
	for _, c := range []struct {
		columns int
		want    string
	}{
		{43, "ID  NAME             HEADERS          STATE\n1   " + strings.Repeat("n", 15) + "  " + strings.Repeat("H", 14) + "…  ready\n"},
		{20, "ID  NAME          HEADERS       STATE\n1   " + strings.Repeat("n", 11) + "…  " + strings.Repeat("H", 11) + "…  ready\n"},
	} {
		var out strings.Builder
		p := NewPrinter(&out, false)
		p.W.terminal = true
		p.W.columns = c.columns
		rows := [][]string{{"ID", "NAME", "HEADERS", "STATE"}, {"1", strings.Repeat("n", 15), strings.Repeat("H", 99), "ready"}}
		if err := errors.Join(WriteTable(p.W, rows, 1, 2), p.Flush()); err != nil || out.String() != c.want {
			t.Errorf("%d columns: %v\n%s", c.columns, err, out.String())
		}
	}
}

func TestFitCountsColumns(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Fit("日本語.txt", 6), "日本…"},
		{Fit("short", 5), "short"},
		{FitEnd("日本語.txt", 7), "…語.txt"},
		{FitEnd("short", 5), "short"},
	} {
		if c.got != c.want {
			t.Errorf("%q, want %q", c.got, c.want)
		}
	}
}

func TestATableIsTruncatedOnlyOnATerminal(t *testing.T) {
	long := strings.Repeat("x", 2*maxCell)
	for _, isTerminal := range []bool{false, true} {
		var b strings.Builder
		out := NewPrinter(&b, false)
		out.W.terminal = isTerminal
		if err := errors.Join(WriteTable(out.W, [][]string{{"a", "end"}, {long, "end"}}, 0), out.Flush()); err != nil {
			t.Fatal(err)
		}
		if first, second, _ := strings.Cut(b.String(), "\n"); len(first) != maxCell+len("  end") || (second == long+"  end\n") == isTerminal {
			t.Errorf("on a terminal: %t\n%s", isTerminal, &b)
		}
	}
}
