package cluster

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the table of scenarios in README.md")

// TestPage checks that README.md has the scenarios of this package.
func TestPage(t *testing.T) {
	const head = "| scenario | what happens, and what is expected |\n|---|---|\n"
	b, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	text, _, found := strings.Cut(string(b), head)
	if !found {
		t.Fatal("README.md has no table of scenarios")
	}
	var page strings.Builder
	page.WriteString(text + head)
	for _, s := range Scenarios() {
		quick := ""
		if s.Quick {
			quick = " (quick)"
		}
		fmt.Fprintf(&page, "| `%s`%s | %s |\n", s.Name, quick, s.About)
	}
	switch {
	case page.String() == string(b):
	case *rewrite:
		if err := os.WriteFile("README.md", []byte(page.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Error("README.md is out of date: go test ./tester/cluster -run Page -rewrite")
	}
}
