package tidy

import "go/ast"

// Leaks reports packages that start goroutines, directly or through another package of this module,
// but whose TestMain does not check for leaks.
func Leaks(t *Tree) []Finding {
	var found []Finding
	concurrent := t.reaching(func(n ast.Node) bool {
		_, spawns := n.(*ast.GoStmt)
		return spawns
	})
	for _, dir := range t.dirs() {
		// The examples use goleak itself, because users copy them to where internal packages are out of reach.
		if concurrent(dir) && t.hasTestsWithout(dir, "hosttest.Main", "clitest.Main", "Main", "goleak.VerifyTestMain") {
			found = append(found, t.whole(dir, "starts goroutines: its tests need a TestMain with hosttest.Main"))
		}
	}
	return found
}
