package tidy

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/types"
	"io"
	"os"
	"os/exec"
	"strings"
)

// ErrNoGo is returned when the go command, which type-checks packages, is not on the PATH.
var ErrNoGo = errors.New("tidy: no go command on the PATH")

// goList runs go list in directory root and returns what it printed.
func goList(root string, env []string, args ...string) (string, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return "", ErrNoGo
	}
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), env...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go list %s: %w\n%s", strings.Join(args, " "), err, stderr.Bytes())
	}
	return string(out), nil
}

// importFrom returns an importer for the packages that the patterns name and all that those import, from the
// compiler's export data. root is a directory of the module.
func (t *Tree) importFrom(root string, patterns ...string) (types.Importer, error) {
	out, err := goList(root, nil, append([]string{"-export", "-deps", "-f", "{{.ImportPath}}\t{{.Export}}"}, patterns...)...)
	if err != nil {
		return nil, err
	}
	exports := map[string]string{}
	for line := range strings.Lines(out) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), "\t")
		exports[name] = file
	}
	return importer.ForCompiler(t.Fset, "gc", func(p string) (io.ReadCloser, error) {
		if exports[p] == "" {
			return nil, fmt.Errorf("no export data for %s", p)
		}
		return os.Open(exports[p])
	}), nil
}

// typed is one type-checked package, without its tests.
type typed struct {
	files []*GoFile
	info  *types.Info
}

// check type-checks the package in one directory. A pure package has no build constraints, so all its files
// belong together.
func (t *Tree) check(dir string, from types.Importer) (typed, error) {
	return t.checkFiles(dir, from, func(*GoFile) bool { return true })
}

// checkFiles type-checks the files of a directory that isBuilt selects.
func (t *Tree) checkFiles(dir string, from types.Importer, isBuilt func(*GoFile) bool) (typed, error) {
	pkg := typed{info: &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{},
		Uses:  map[*ast.Ident]types.Object{},
	}}
	var asts []*ast.File
	for _, f := range t.in(dir) {
		if !f.Test && isBuilt(f) {
			pkg.files = append(pkg.files, f)
			asts = append(asts, f.AST)
		}
	}
	_, err := (&types.Config{Importer: from}).Check(module+"/"+dir, t.Fset, asts, pkg.info)
	return pkg, err
}
