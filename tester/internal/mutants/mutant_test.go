//go:build long

package mutants

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
)

// mutant is a broken engine: an edit of one function of package node, or of another
// package (see scripted). The function's name and a pattern locate the edit (see
// replace), so it survives renamed files, fields, variables and called functions.
type mutant struct {
	name   string
	clause string // the clause that it breaks
	fn     string // Engine.join in package node, or zre/Beacon.Append in another one
	old    string // matches one place of it
	new    string
}

// firstSeed lists the starting seed for mutants that few simulations detect. The others start at 1.
var firstSeed = map[string]int{
	"wraps-at-65534": 202, // this world lasts until sequence numbers wrap
}

// unseen is a clause whose violation no simulation can detect, and the reason.
type unseen struct {
	clause string
	why    string
}

// source returns the path of the file that has m's function, and its text with the edit.
func (m *mutant) source() (path, text string, err error) {
	dir, name := "node", m.fn
	if at := strings.LastIndex(m.fn, "/"); at >= 0 {
		dir, name = m.fn[:at], m.fn[at+1:]
	}
	files, err := filepath.Glob(filepath.Join("..", "..", "..", dir, "*.go"))
	if err != nil {
		return "", "", err
	}
	for _, path := range files {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		src, err := os.ReadFile(path)
		if err != nil {
			return "", "", err
		}
		if !bytes.Contains(src, []byte(name[strings.LastIndex(name, ".")+1:])) {
			continue // parsing every file for every mutant is slow
		}
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, path, src, parser.SkipObjectResolution)
		if err != nil {
			return "", "", err
		}
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && functionName(fn) == name {
				var body bytes.Buffer
				if err := format.Node(&body, fset, fn); err != nil {
					return "", "", err
				}
				broken, err := replace(body.String(), m.old, m.new)
				if err != nil {
					return "", "", fmt.Errorf("%s: %w\nin %s, %s:\n%s", m.name, err, path, name, m.old)
				}
				return path, string(src[:fset.Position(fn.Pos()).Offset]) + broken + string(src[fset.Position(fn.End()).Offset:]), nil
			}
		}
	}
	return "", "", fmt.Errorf("%s: package %s has no function %s: update the mutant with the function's new name", m.name, dir, name)
}

// functionName returns Type.method, or the name of a function.
func functionName(fn *ast.FuncDecl) string {
	if fn.Recv == nil {
		return fn.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*") + "." + fn.Name.Name
}
