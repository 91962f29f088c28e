package tidy

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// streamOwners are the paths in cmd that may use the standard streams and signals directly: the owner,
// and code that runs in helper processes before main.
var streamOwners = []string{
	"cmd/internal/lifecycle/", "cmd/internal/execute/guard_unix.go", "cmd/internal/execute/guard_windows.go", "cmd/internal/testercmd/apptest/",
}

// directStreams are the names that bypass the owner of the standard streams.
var directStreams = []string{"os.Stdout", "os.Stderr", "fmt.Print", "fmt.Printf", "fmt.Println", "log.Fatal", "log.Fatalf", "log.Fatalln"}

// Streams reports code in cmd that bypasses package lifecycle, which owns standard output, standard error
// and the signals that stop a command. A stream may still be handed to a child process.
func Streams(t *Tree) (findings []Finding) {
	for _, f := range t.Go {
		isOwner := slices.ContainsFunc(streamOwners, func(path string) bool { return strings.HasPrefix(f.Path, path) })
		if f.Test || isOwner || !strings.HasPrefix(f.Path, "cmd/") || strings.Contains(f.Path, "testdata/") {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			if name, ok := n.(*ast.SelectorExpr); ok && slices.Contains(directStreams, types.ExprString(name)) {
				findings = append(findings, t.at(n.Pos(), "%s can block or kill the command: write to its OutOrStdout or ErrOrStderr", types.ExprString(name)))
			}
			if handlesStopSignals(n) {
				findings = append(findings, t.at(n.Pos(), "package lifecycle owns the signals: use the command's context"))
			}
			return !isStreamForChild(n)
		})
	}
	return findings
}

// handlesStopSignals reports whether n changes the handling of a signal other than SIGWINCH.
func handlesStopSignals(n ast.Node) bool {
	if !callOf("signal.Notify", "signal.NotifyContext", "signal.Ignore", "signal.Reset")(n) {
		return false
	}
	args := n.(*ast.CallExpr).Args
	return len(args) != 2 || types.ExprString(args[1]) != "syscall.SIGWINCH"
}

// isStreamForChild reports whether n has the form "cmd.Stderr = os.Stderr".
func isStreamForChild(n ast.Node) bool {
	a, ok := n.(*ast.AssignStmt)
	if !ok || len(a.Lhs) != 1 {
		return false
	}
	field, ok := a.Lhs[0].(*ast.SelectorExpr)
	return ok && types.ExprString(a.Rhs[0]) == "os."+field.Sel.Name
}
