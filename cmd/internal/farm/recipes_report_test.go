//go:build long && unix

package farm

import (
	"cmp"
	"encoding/xml"
	"os"
	"slices"
	"testing"
)

// A testCase is the part of a JUnit test case that must not depend on where the test ran.
type testCase struct{ class, name, verdict string }

// An element is any element of a JUnit file.
type element struct {
	XMLName  xml.Name
	Class    string    `xml:"classname,attr"`
	Name     string    `xml:"name,attr"`
	Children []element `xml:",any"`
}

// readReport returns the sorted test cases of a JUnit file, including duplicates.
func readReport(t *testing.T, file string) []testCase {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var root element
	if err := xml.Unmarshal(text, &root); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	cases := root.cases()
	slices.SortFunc(cases, func(a, b testCase) int {
		return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(a.name, b.name), cmp.Compare(a.verdict, b.verdict))
	})
	return cases
}

func (e element) cases() []testCase {
	if e.XMLName.Local != "testcase" {
		var cases []testCase
		for _, child := range e.Children {
			cases = append(cases, child.cases()...)
		}
		return cases
	}
	c := testCase{class: e.Class, name: e.Name, verdict: "passed"}
	for _, child := range e.Children {
		switch child.XMLName.Local {
		case "failure":
			c.verdict = "failed"
		case "error", "skipped":
			c.verdict = child.XMLName.Local
		}
	}
	return []testCase{c}
}
