package tree

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestACopyIsNamedAfterTheCallersDirectory(t *testing.T) {
	w := mustOpenWorkspace(t, t.TempDir(), 1000*kib)
	tooLong := "h:/" + strings.Repeat("x", maxName+1)
	for origin, want := range map[string]string{
		"h:/src/my app":        "my app",
		`h:C:\src\my app`:      "my app",
		`h:\\server\share\app`: "app",
		`h:C:\`:                treeDir,
		"h:/":                  treeDir,
		"h:/src/..":            treeDir,
		"h:/src/.GIT":          treeDir,
		tooLong:                treeDir,
	} {
		if c := use(t, w, origin, 0); filepath.Base(c.Tree) != want {
			t.Errorf("%.40s: the copy is %s, want the name %q", origin, c.Tree, want)
		}
	}
}
