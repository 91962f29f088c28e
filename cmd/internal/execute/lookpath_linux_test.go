package execute

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestTheSearchUnderAFilterAgreesWithTheStandardOne(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	dir := t.TempDir()
	for _, name := range []string{"a/tool", "a/dir/file", "b/tool", "b/text", "here"} {
		hosttest.WriteFile(t, filepath.Join(dir, name), "")
	}
	t.Chdir(dir)
	hosttest.Chmod(t, "b/tool", 0o700)
	hosttest.Chmod(t, "here", 0o700)
	t.Setenv("PATH", dir+"/a:"+dir+"/b:")
	for _, name := range []string{"tool", "text", "dir", "here", "none", "", "b/tool", "a/tool", "a/dir", "./none"} {
		check.Equal(t, name, fmt.Sprint(lookPathPlainly(name)), fmt.Sprint(exec.LookPath(name)))
	}
}
