package tidy

import (
	"go/ast"
	"strings"
)

// Leaks reports packages that start goroutines, directly or through another package of this module,
// but whose TestMain does not check for leaks.
func Leaks(t *Tree) []Finding {
	var found []Finding
	for _, dir := range t.dirs() {
		tested, checked := false, false
		for _, f := range t.in(dir) {
			tested = tested || f.Test
			ast.Inspect(f.AST, func(n ast.Node) bool {
				call, ok := n.(*ast.SelectorExpr)
				if ok && f.Test && checksLeaks(call) {
					checked = true
				}
				return !checked
			})
		}
		if tested && !checked && t.concurrent(dir, map[string]bool{}) {
			found = append(found, t.whole(dir, "starts goroutines: its tests need a TestMain with goleak.VerifyTestMain"))
		}
	}
	return found
}

// checksLeaks reports whether a name is goleak.VerifyTestMain, or clitest.Main, which calls that.
func checksLeaks(name *ast.SelectorExpr) bool {
	pkg, ok := name.X.(*ast.Ident)
	isClitestMain := ok && pkg.Name == "clitest" && name.Sel.Name == "Main"
	return name.Sel.Name == "VerifyTestMain" || isClitestMain
}

// concurrent reports whether the code of a directory, or of one of ours that it imports, has a go statement.
// seen records the directories that were already visited.
func (t *Tree) concurrent(dir string, seen map[string]bool) bool {
	if seen[dir] {
		return false
	}
	seen[dir] = true
	yes := false
	for _, f := range t.in(dir) {
		if f.Test {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			_, spawns := n.(*ast.GoStmt)
			yes = yes || spawns
			return !yes
		})
		for _, spec := range f.AST.Imports {
			if own, ok := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module+"/"); ok && !yes {
				yes = t.concurrent(own, seen)
			}
		}
	}
	return yes
}
