//go:build long && linux

package compat

import (
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// root is the path from this directory to the root of the repository.
const root = "../../.."

// TestReleased fails if an exported name that the last release's manual shows was removed or changed.
func TestReleased(t *testing.T) {
	packages := publicPackages(t)
	promised := Promised(t, "testdata/released.txt", func() []string {
		return check.Must(ReadManual(os.DirFS(root))).shownAPI(packages)
	})
	Check(t, root, GoNames, lostNames(promised, declaredAPI(packages)))
}

// publicPackages loads the packages that other modules can import, from the compiler's export data.
func publicPackages(t *testing.T) (packages []*types.Package) {
	isPrivate := func(path string) bool { return strings.Contains(path+"/", "/internal/") }
	paths := slices.DeleteFunc(goList(t, "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./..."), isPrivate)
	exports := map[string]string{}
	for _, line := range goList(t, append([]string{"-export", "-f", "{{.ImportPath}} {{.Export}}"}, paths...)...) {
		path, file, _ := strings.Cut(line, " ")
		exports[path] = file
	}
	from := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	for _, path := range paths {
		packages = append(packages, check.Must(from.Import(path)))
	}
	return packages
}

func goList(t *testing.T, args ...string) []string {
	cmd := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...)
	cmd.Dir = root
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	check.NoError(t, err)
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}
