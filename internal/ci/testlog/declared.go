package main

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/doc"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// testName matches the functions that go test runs, apart from examples and TestMain.
var testName = regexp.MustCompile(`^(Test|Fuzz)($|[^a-z])`)

// A declaration is a test function in the source.
type declaration struct {
	test
	isBuilt  bool    // this platform compiles it with the build tag long, and no other
	isNested bool    // it belongs to another module than the root
	helpers  helpers // the functions that it may call
}

// declaredTests returns the tests of all platforms, build tags and modules in a repository.
func declaredTests(repository fs.FS) (all []declaration, err error) {
	byDir := map[string]helpers{}
	err = fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "testdata", entry.Name() == "node_modules", entry.Name() == ".git" && entry.IsDir():
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go"):
			return nil
		}
		dir := path.Dir(name)
		if byDir[dir] == nil {
			byDir[dir] = helpers{}
		}
		found, err := declaredIn(repository, name, byDir[dir])
		all = append(all, found...)
		return err
	})
	return all, err
}

// declaredIn returns the tests of a file, and adds its functions to h.
func declaredIn(repository fs.FS, name string, h helpers) (found []declaration, err error) {
	src, err := fs.ReadFile(repository, name)
	if err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	h.add(file)
	platform := build.Default
	platform.BuildTags = []string{"long"}
	platform.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(src)), nil }
	isBuilt, err := platform.MatchFile(path.Split(name))
	dir := path.Dir(name)
	for _, function := range testFunctions(file) {
		found = append(found, declaration{test{"./" + dir, function}, isBuilt, isNested(repository, dir), h})
	}
	return found, err
}

func testFunctions(file *ast.File) (names []string) {
	for _, decl := range file.Decls {
		f, isFunction := decl.(*ast.FuncDecl)
		if isFunction && f.Recv == nil && f.Name.Name != "TestMain" && testName.MatchString(f.Name.Name) {
			names = append(names, f.Name.Name)
		}
	}
	for _, example := range doc.Examples(file) {
		if example.Output != "" || example.EmptyOutput { // The others are only compiled.
			names = append(names, "Example"+example.Name)
		}
	}
	return names
}

func isNested(repository fs.FS, dir string) bool {
	for ; dir != "."; dir = path.Dir(dir) {
		if _, err := fs.Stat(repository, dir+"/go.mod"); err == nil {
			return true
		}
	}
	return false
}
