package tidy

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// reaching returns a function that reports whether the code of a directory, or of one of ours that it
// imports, has a node that matches. Tests do not count.
func (t *Tree) reaching(matches func(ast.Node) bool) func(dir string) bool {
	known := map[string]bool{}
	var reaches func(dir string) bool
	isReachingImport := func(spec *ast.ImportSpec) bool {
		own, ok := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module+"/")
		return ok && reaches(own)
	}
	reaches = func(dir string) bool {
		if _, ok := known[dir]; !ok {
			known[dir] = false // ends a cycle of imports
			known[dir] = slices.ContainsFunc(t.in(dir), func(f *GoFile) bool {
				if f.Test {
					return false
				}
				return hasNode(f, matches) || slices.ContainsFunc(f.AST.Imports, isReachingImport)
			})
		}
		return known[dir]
	}
	return reaches
}

// hasTestsWithout reports whether a directory has tests, but none of them calls one of these functions.
func (t *Tree) hasTestsWithout(dir string, functions ...string) bool {
	isTested := false
	for _, f := range t.in(dir) {
		if f.Test && hasNode(f, callOf(functions...)) {
			return false
		}
		isTested = isTested || f.Test
	}
	return isTested
}

// callOf returns a function that matches the calls of these functions, which are named as in the source.
func callOf(functions ...string) func(ast.Node) bool {
	return func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && slices.Contains(functions, types.ExprString(call.Fun))
	}
}

func hasNode(f *GoFile, matches func(ast.Node) bool) bool {
	for n := range ast.Preorder(f.AST) {
		if matches(n) {
			return true
		}
	}
	return false
}
