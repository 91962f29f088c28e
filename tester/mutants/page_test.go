//go:build long

package mutants

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

const page = "README.md"

// The tables are between these lines of the page.
const (
	tablesBegin = "<!-- mutants: go test -tags long ./tester/mutants -all -rewrite -->\n"
	tablesEnd   = "<!-- end of mutants -->\n"
)

// TestTableIsComplete checks that the page has a row for each mutant, and for each clause whose violation no
// simulation can detect. The seeds are those of the last full run.
func TestTableIsComplete(t *testing.T) {
	_, tables, _ := cutPage(t)
	rows := 0
	for line := range strings.Lines(tables) {
		if strings.HasPrefix(line, "| `") {
			rows++
		}
	}
	if rows != len(table)+len(scripts) {
		t.Errorf("%d rows for %d mutants: go test -tags long ./tester/mutants -all -rewrite", rows, len(table)+len(scripts))
	}
	for _, m := range table {
		if !strings.Contains(tables, fmt.Sprintf("| `%s` | %s |", m.name, m.clause)) {
			t.Errorf("no row for %s (%s): go test -tags long ./tester/mutants -all -rewrite", m.name, m.clause)
		}
	}
	if !strings.Contains(tables, unseenTable()+"\n"+scriptTable()) {
		t.Error("the last two tables do not match unseen_test.go and scripts_test.go: go test -tags long ./tester/mutants -all -rewrite")
	}
}

// cutPage returns the text before, between and after the marks.
func cutPage(t *testing.T) (before, tables, after string) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found1 := strings.Cut(string(text), tablesBegin)
	tables, after, found2 := strings.Cut(rest, tablesEnd)
	if !found1 || !found2 {
		t.Fatalf("%s must contain both of these markers: %s%s", page, tablesBegin, tablesEnd)
	}
	return before, tables, after
}

func writeTable(t *testing.T, outcomes []outcome) {
	before, _, after := cutPage(t)
	var b strings.Builder
	b.WriteString(before + tablesBegin + "\n| mutant | requirement that it breaks | caught by rule | seeds needed |\n|---|---|---|---|\n")
	for _, f := range outcomes {
		seeds := fmt.Sprint(f.seed)
		if first, ok := firstSeed[f.name]; ok {
			seeds = fmt.Sprintf("%d, first %d", f.seed-first+1, first)
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", f.name, f.clause, f.rule, seeds)
	}
	b.WriteString("\n" + unseenTable() + "\n" + scriptTable() + "\n" + tablesEnd + after)
	if err := os.WriteFile(page, []byte(b.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Logf("rewrote %s", page)
}

func unseenTable() string {
	var b strings.Builder
	b.WriteString("| requirement that the simulator cannot check | why |\n|---|---|\n")
	for _, u := range unseens {
		fmt.Fprintf(&b, "| %s | %s |\n", u.clause, u.why)
	}
	return b.String()
}
