package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// Style reports dense statements and cryptic field comments in source files other than tests.
func Style(t *Tree) (findings []Finding) {
	for _, f := range t.Go {
		if f.Test || ast.IsGenerated(f.AST) || strings.Contains(f.Path, "testdata/") {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			if advice := styleAdvice(n); advice != "" {
				findings = append(findings, t.at(n.Pos(), "%s", advice))
			}
			return true
		})
	}
	return findings
}

// styleAdvice returns how to rewrite n, or "" if n breaks no rule.
func styleAdvice(n ast.Node) string {
	switch n := n.(type) {
	case *ast.AssignStmt:
		isTuple := n.Tok == token.ASSIGN && len(n.Rhs) > 1
		if isTuple && !isSwap(n) {
			return "use one assignment per statement"
		}
	case *ast.IfStmt:
		if assignsField(n.Init) {
			return "assign the field before the if statement"
		}
	case *ast.Field:
		if strings.HasPrefix(n.Comment.Text(), "of ") {
			return `the field's comment begins with "of": state what the field means`
		}
	}
	return ""
}

func isSwap(a *ast.AssignStmt) bool {
	same := func(x, y ast.Expr) bool { return types.ExprString(x) == types.ExprString(y) }
	return len(a.Lhs) == 2 && same(a.Lhs[0], a.Rhs[1]) && same(a.Lhs[1], a.Rhs[0])
}

func assignsField(s ast.Stmt) bool {
	a, isAssignment := s.(*ast.AssignStmt)
	if !isAssignment {
		return false
	}
	_, isField := a.Lhs[0].(*ast.SelectorExpr)
	return isField
}
