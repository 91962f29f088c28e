package console

import (
	"errors"
	"strings"
	"testing"
)

func TestTableTruncatesOneLongCell(t *testing.T) {
	var out strings.Builder
	rows := [][]string{{"NAME", "HEADERS", "END"}, {"big", "X=" + strings.Repeat("H", 60_000), "1"}, {"日本", "-", "2"}}
	if err := WriteTable(&out, rows, 0, 1); err != nil {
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
