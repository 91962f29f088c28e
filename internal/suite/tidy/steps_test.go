//go:build long

package tidy

import (
	"strings"
	"testing"
)

func TestStepsFindsDependentSteps(t *testing.T) {
	const source = `package p
import ("cmp"; "fmt"; "os")
func f(file *os.File, err error) {
	_ = cmp.Or(err, os.Remove("a"))
	_ = cmp.Or(os.Remove("a"), file.Sync(), file.Close())
	_ = cmp.Or(err, fmt.Errorf("a: %w", os.Rename("a", "b")))
	_ = cmp.Or("", os.Getenv("A"))
	_ = cmp.Or(err, fmt.Errorf("%s", file.Name()))
}
`
	tree := treeOf(t, map[string]string{"p/p.go": source, "p/p_test.go": source})
	from, err := tree.importFrom(root, "cmp", "fmt", "os")
	needGo(t, err)
	findings, err := Steps(tree, root, []string{"p"}, from)
	if err != nil {
		t.Fatal(err)
	}
	finds(t, findings, "p/p.go:4: cmp.Or calls Remove", "p/p.go:6: cmp.Or calls Rename")
}

func TestStepsOfRepository(t *testing.T) {
	t.Parallel()
	tree, err := repository()
	if err != nil {
		t.Fatal(err)
	}
	listing, err := goList(root, nil, "-f", `{{range .Imports}}{{if eq . "cmp"}}{{$.ImportPath}}{{end}}{{end}}`, "./...")
	needGo(t, err)
	dirs := strings.Fields(strings.ReplaceAll(listing, module+"/", ""))
	from, err := tree.importFrom(root, strings.Fields(listing)...)
	needGo(t, err)
	findings, err := Steps(tree, root, dirs, from)
	if err != nil {
		t.Fatal(err)
	}
	report(t, findings)
}
