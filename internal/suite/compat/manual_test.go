package compat

import (
	"testing"
	"testing/fstest"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// manualOf returns the manual of a repository with these files, in which doc.go lists package zyre.
func manualOf(files map[string]string) *Manual {
	tree := fstest.MapFS{"doc.go": {Data: []byte("// [" + module + "/zyre]")}}
	for name, content := range files {
		tree[name] = &fstest.MapFile{Data: []byte(content)}
	}
	return check.Must(ReadManual(tree))
}

func TestWhichFilesAreTheManual(t *testing.T) {
	const text = "`Set ZYRE_COLOR to see the field color in the JSON output`"
	for name, want := range map[string]bool{
		"README.md": true, "docs/guide/a.md": true, "docs/reference/a.md": true, "examples/a/main.py": true,
		"zyre/example_test.go": true, "cmd/internal/a/cmd.go": true,
		"CHANGELOG.md": false, "docs/design/a.md": false, "examples/a/main_test.go": false,
		"node/example_test.go": false, "zyre/node.go": false, "cmd/internal/a/cmd_test.go": false,
	} {
		m := manualOf(map[string]string{name: text})
		check.Equal(t, "the variable in "+name, m.ShowsVariable("ZYRE_COLOR"), want)
		check.Equal(t, "the field in "+name, m.ShowsField("color"), want)
	}
}

func TestProseAndDeclarationsShowNoNames(t *testing.T) {
	m := manualOf(map[string]string{
		"README.md":    "Choose a color.",
		"cmd/a/cmd.go": "var v = os.Getenv(\"ZYRE_COLOR\")\ntype T struct{ C int `json:\"color\"` }\nvar help = \"Choose a color for the output\"",
	})
	if m.ShowsField("color") || m.ShowsVariable("ZYRE_COLOR") {
		t.Errorf("the field is shown: %v; the variable is shown: %v", m.ShowsField("color"), m.ShowsVariable("ZYRE_COLOR"))
	}
}
