package tidy

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/types"
	"path"
	"regexp"
)

// harmless matches the functions that may run after an earlier step has failed: checks, those that only return or
// describe an error, and those that flush or release what exists.
var harmless = regexp.MustCompile(`(?i)^(check|flush|sync|close|discard)|(err|errorf?|refusal)$|^(new|wrap|explain|cause|moved)$`)

// Steps reports the calls of cmp.Or that chain steps which can fail. It evaluates every argument, so a step would run
// although the one before it has failed. root is the directory of t. Of the packages in dirs, only the files for this
// system are checked.
func Steps(t *Tree, root string, dirs []string, from types.Importer) (findings []Finding, err error) {
	isBuilt := func(f *GoFile) bool {
		matches, err := build.Default.MatchFile(path.Join(root, f.Dir()), path.Base(f.Path))
		return matches || err != nil
	}
	for _, dir := range dirs {
		pkg, err := t.checkFiles(dir, from, isBuilt)
		if err != nil {
			return nil, fmt.Errorf("type-checking %s: %w", dir, err)
		}
		for _, f := range pkg.files {
			for n := range ast.Preorder(f.AST) {
				for _, step := range pkg.laterSteps(n) {
					findings = append(findings, t.at(step.Pos(), "cmp.Or calls %s even if an earlier step has failed: use if, "+
						"or call it in its own statement if it must always run", calleeName(step)))
				}
			}
		}
	}
	return findings, nil
}

// laterSteps returns the calls that can fail and are not harmless, if n is a cmp.Or that has them after its first argument.
func (p typed) laterSteps(n ast.Node) (steps []*ast.CallExpr) {
	or, isCall := n.(*ast.CallExpr)
	if !isCall || types.ExprString(or.Fun) != "cmp.Or" {
		return nil
	}
	for _, arg := range or.Args[1:] {
		for inner := range ast.Preorder(arg) {
			call, isCall := inner.(*ast.CallExpr)
			canFail := isCall && p.info.TypeOf(call) == types.Universe.Lookup("error").Type()
			if canFail && !harmless.MatchString(calleeName(call)) {
				steps = append(steps, call)
			}
		}
	}
	return steps
}

// calleeName returns the name of a function without its package or receiver.
func calleeName(call *ast.CallExpr) string {
	if selector, isSelector := call.Fun.(*ast.SelectorExpr); isSelector {
		return selector.Sel.Name
	}
	return types.ExprString(call.Fun)
}
