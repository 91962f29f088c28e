package tidy

import (
	"go/ast"
	"regexp"
)

// homeVariable matches the quoted name of a variable that moves the user's directories on only some systems.
var homeVariable = regexp.MustCompile(`(?i)^"(HOME|USERPROFILE|(Local)?AppData|XDG_(CONFIG|CACHE)_HOME)"$`)

// Home reports tests that could read or write the real directories of the user who runs them.
func Home(t *Tree) []Finding {
	var found []Finding
	usesHome := t.reaching(callOf("os.UserHomeDir", "os.UserConfigDir", "os.UserCacheDir"))
	for _, dir := range t.dirs() {
		if usesHome(dir) && t.hasTestsWithout(dir, "hosttest.Main", "clitest.Main", "Main", "hosttest.Isolate") {
			found = append(found, t.whole(dir, "uses the user's directories: its tests need a TestMain with hosttest.Main"))
		}
	}
	for _, f := range t.Go {
		if !f.Test || f.Dir() == "internal/testing/hosttest" {
			continue
		}
		for n := range ast.Preorder(f.AST) {
			if setsHomeVariable(n) {
				found = append(found, t.at(n.Pos(), "only some systems read this variable: call hosttest.SetHome"))
			}
		}
	}
	return found
}

func setsHomeVariable(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) != 2 {
		return false
	}
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	name, isLiteral := call.Args[0].(*ast.BasicLit)
	return isMethod && isLiteral && method.Sel.Name == "Setenv" && homeVariable.MatchString(name.Value)
}
