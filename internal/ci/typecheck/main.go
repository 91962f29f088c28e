// Command typecheck reports the type errors in packages and their tests, for the platform that GOOS and GOARCH
// select. It compiles nothing, so it is several times as fast as a first go vet for that platform.
//
//	GOOS=windows typecheck [-tags LIST] PACKAGE…
package main

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	tags := flag.String("tags", "", "comma-separated `list` of build tags")
	withTests := flag.Bool("tests", true, "check the tests too")
	flag.Parse()
	dir, err := os.Getwd()
	if err != nil {
		log.Fatal(err)
	}
	problems, err := check(&packages.Config{Dir: dir, Tests: *withTests, BuildFlags: []string{"-tags=" + *tags}}, flag.Args())
	if err != nil {
		log.Fatal(err)
	}
	if len(problems) > 0 {
		log.Fatal(strings.Join(problems, "\n"))
	}
}

// check returns the sorted errors in the packages of the module in cfg.Dir. Of other packages, it reads only
// the declarations, and reports only that one is missing or has no files for this platform.
func check(cfg *packages.Config, patterns []string) (problems []string, err error) {
	cfg.Mode = packages.LoadAllSyntax&^packages.NeedSyntax&^packages.NeedTypesInfo | packages.NeedModule
	cfg.ParseFile = func(fset *token.FileSet, name string, src []byte) (*ast.File, error) {
		file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
		if isOurs := strings.HasPrefix(name, cfg.Dir+string(filepath.Separator)); file != nil && !isOurs {
			dropBodies(file)
		}
		return file, err
	}
	roots, err := packages.Load(cfg, patterns...)
	if err != nil {
		return nil, err
	}
	if len(roots) == 0 {
		return nil, fmt.Errorf("no package matches %q", patterns)
	}
	for p := range packages.Postorder(roots) {
		isGenerated := strings.HasSuffix(p.ID, ".test") // the main package of a test program
		isOurs := p.Module != nil && p.Module.Main && !isGenerated
		for _, e := range p.Errors {
			if isOurs || e.Kind == packages.ListError {
				problems = append(problems, e.Error())
			}
		}
	}
	slices.Sort(problems)
	return slices.Compact(problems), nil // A package and its test variant report the same errors.
}

func dropBodies(file *ast.File) {
	for _, decl := range file.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok {
			f.Body = nil
		}
	}
}
