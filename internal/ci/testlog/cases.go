package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// helpers contains the functions in the test files of one directory. Methods are known by their names alone.
type helpers map[string][]*ast.FuncDecl

func (h helpers) add(file *ast.File) {
	for _, decl := range file.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok {
			h[f.Name.Name] = append(h[f.Name.Name], f)
		}
	}
}

// hasLongCases reports whether a function, or a helper that it calls, does other things in a long run. It does if
// it calls long.Wanted, or lets long.Pick choose anything but an amount, such as a number of seeds.
func (h helpers) hasLongCases(name string) bool { return h.search(name, map[string]bool{}) }

func (h helpers) search(name string, visited map[string]bool) bool {
	if visited[name] {
		return false
	}
	visited[name] = true
	for _, f := range h[name] {
		for node := range ast.Preorder(f) {
			call, isCall := node.(*ast.CallExpr)
			if isCall && (selectsCases(call) || h.search(calleeOf(call), visited)) {
				return true
			}
		}
	}
	return false
}

func selectsCases(call *ast.CallExpr) bool {
	switch types.ExprString(withoutTypeArguments(call.Fun)) {
	case "long.Wanted":
		return true
	case "long.Pick":
		return !slices.ContainsFunc(call.Args, isAmount)
	}
	return false
}

// isAmount reports whether e is a number, or computes with one, as 3*time.Second does.
func isAmount(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.BasicLit:
		return e.Kind == token.INT
	case *ast.BinaryExpr:
		return isAmount(e.X) || isAmount(e.Y)
	}
	return false
}

func calleeOf(call *ast.CallExpr) string {
	switch f := withoutTypeArguments(call.Fun).(type) {
	case *ast.Ident:
		return f.Name
	case *ast.SelectorExpr:
		return f.Sel.Name
	}
	return ""
}

func withoutTypeArguments(function ast.Expr) ast.Expr {
	if generic, ok := function.(*ast.IndexExpr); ok {
		return generic.X
	}
	return function
}
