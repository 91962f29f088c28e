package tidy

import (
	"go/ast"
	"os"
	"testing"
)

// The state machines of package node are testable alone only while nothing leads from them to the engine.
func TestNothingInNodeHoldsOrTakesTheEngine(t *testing.T) {
	tree, err := Load(os.DirFS(root + "/node"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range tree.Go {
		var visit func(ast.Node) bool
		visit = func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl: // receivers and New may name it
				if n.Name.Name != "New" {
					ast.Inspect(n.Type, visit)
					ast.Inspect(n.Body, visit)
				}
				return false
			case *ast.TypeSpec:
				ast.Inspect(n.Type, visit)
				return false
			case *ast.Ident:
				if n.Name == "Engine" {
					t.Errorf("node/%s: pass plain values instead of the engine", tree.Fset.Position(n.Pos()))
				}
			}
			return true
		}
		if !f.Test {
			ast.Inspect(f.AST, visit)
		}
	}
}
