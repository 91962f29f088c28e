package tidy

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestLoadReadsTextAndParsesGo(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"a/a.go":                     "package a\n",
		"a/a_test.go":                "package a\n",
		"README.md":                  "# a\n",
		"picture":                    "\x89PNG\x00",
		"latin1":                     "caf\xe9",
		"a/testdata/fuzz/FuzzA/seed": "go test fuzz v1\n",
		"web/node_modules/x/x.go":    "not Go at all",
		".git/config":                "[core]\n",
	})
	var texts []string
	for _, text := range tree.Texts {
		texts = append(texts, text.Path)
	}
	if got, want := len(texts), 3; got != want {
		t.Errorf("read %d text files %q, want %d", got, texts, want)
	}
	if len(tree.Go) != 2 || tree.Go[0].Test || !tree.Go[1].Test {
		t.Errorf("Go files: %+v, want a/a.go and its test", tree.Go)
	}
	if dirs := tree.dirs(); len(dirs) != 1 || dirs[0] != "a" {
		t.Errorf("directories with Go files: %q, want one", dirs)
	}
}

// In a git worktree, .git is a file that names a directory elsewhere.
func TestLoadLeavesOutTheFileOfAWorktree(t *testing.T) {
	tree := treeOf(t, map[string]string{".git": "gitdir: /elsewhere\n", "a.go": "package a\n"})
	if len(tree.Texts) != 1 {
		t.Errorf("read %d text files, want a.go alone", len(tree.Texts))
	}
}

func TestLoadRefusesGoThatDoesNotParse(t *testing.T) {
	if _, err := Load(fstest.MapFS{"a.go": {Data: []byte("package")}}); err == nil {
		t.Error("a broken Go file was accepted")
	}
	if _, err := Load(os.DirFS("no such directory")); err == nil {
		t.Error("a missing repository was accepted")
	}
}
