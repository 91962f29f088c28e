//go:build long

package docs

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// packages maps the names of packages in program fragments to their import paths.
var packages = map[string]string{
	"content": module + "content", "filemq": module + "filemq", "dirstore": module + "filemq/dirstore",
	"memstore": module + "filemq/memstore", "swim": module + "gossip/swim", "zyre": module + "zyre", "curve": module + "curve",
	"metrics": module + "zyre/metrics", "zrelog": module + "zrelog", "zyretest": module + "zyretest",
	"bridge": module + "bridge", "service": module + "service", "shared": module + "shared", "letters": module + "letters", "lease": module + "lease", "slices": "slices",
	"prometheus": "github.com/prometheus/client_golang/prometheus",
	"promhttp":   "github.com/prometheus/client_golang/prometheus/promhttp",
	"context":    "context", "fmt": "fmt", "http": "net/http", "log": "log", "os": "os", "slog": "log/slog", "time": "time", "errors": "errors",
	"chat": module + "chat", "mime": "mime", "path": "path",
}

const module = "github.com/zyremesh/go-zyre/"

// TestProgramsCompile compiles all fragments together as functions of one program. A long run also
// compiles each complete program.
func TestProgramsCompile(t *testing.T) {
	t.Parallel()
	programs, fragments := 0, 0
	var body strings.Builder
	for _, page := range pages(t) {
		for _, b := range blocksOf(t, page) {
			if b.copyOf != "" && b.text != readPage(t, b.copyOf) {
				t.Errorf("%s:%d differs from %s: copy that file", b.page, b.line, b.copyOf)
			}
			if b.language != "go" {
				continue
			}
			if regexp.MustCompile(`(?m)^package `).MatchString(b.text) {
				programs++
				if b.copyOf == "" { // go vet checks the original of a copy
					t.Run(fmt.Sprint(b.page, ":", b.line), func(t *testing.T) {
						long.Only(t)
						vet(t, filepath.Join(t.TempDir(), "main.go"), b.text)
					})
				}
				continue
			}
			fragments++
			fmt.Fprintf(&body, "\nfunc _(ctx context.Context, node *zyre.Node, key []byte%s) error {\n\t{\n//line %s:%d\n%s%s\t}\n\treturn nil\n}\n", parametersOf(b.page),
				b.page, b.line, b.text, useAll(t, b.text))
		}
	}
	if programs < 3 || fragments < 6 {
		t.Errorf("found only %d programs and %d fragments", programs, fragments)
	}
	vet(t, filepath.Join(t.TempDir(), "main.go"), "package main\n\nimport (\n"+importsOf(body.String())+")\n\nfunc main() {}\n"+body.String())
}

// parametersOf returns the variables that the text of a page gives its fragments.
func parametersOf(page string) string {
	return map[string]string{
		"docs/guide/lease.md":                 ", voters []zyre.ID, work func(context.Context, *lease.Term) error",
		"docs/guide/letters.md":               ", ann zyre.ID",
		"docs/guide/test-your-application.md": ", lan *zyretest.LAN, program, relayProgram zyretest.Program",
	}[page]
}

// importsOf returns the imports of the packages that code uses.
func importsOf(code string) string {
	var lines strings.Builder
	for name, path := range packages {
		if regexp.MustCompile(`\b` + name + `\.[A-Z]`).MatchString(code) {
			lines.WriteString("\t\"" + path + "\"\n")
		}
	}
	return lines.String()
}

// useAll returns statements that use the variables that code declares, because unused variables
// don't compile.
func useAll(t *testing.T, code string) string {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), "", "package p\nfunc _() {\n"+code+"\n}", 0)
	if err != nil {
		t.Errorf("%s: %v", code, err)
		return ""
	}
	var uses strings.Builder
	for _, stmt := range f.Decls[0].(*ast.FuncDecl).Body.List {
		if a, ok := stmt.(*ast.AssignStmt); ok && a.Tok == token.DEFINE {
			for _, v := range a.Lhs {
				uses.WriteString("\t\t_ = " + v.(*ast.Ident).Name + "\n")
			}
		}
	}
	return uses.String()
}

// vet compiles a program. A long run also reports what go vet finds, which must first analyze all of the
// program's dependencies.
func vet(t *testing.T, file, program string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(program), 0o600); err != nil {
		t.Fatal(err)
	}
	args := long.Pick([]string{"list", "-export", file}, []string{"vet", "-unreachable=false", file})
	cmd := exec.Command(goTool(t), args...)
	cmd.Dir = repository
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
