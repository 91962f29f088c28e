package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/go/packages"
)

func TestErrorsAreFoundOnlyForTheirPlatform(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	err = os.CopyFS(dir, fstest.MapFS{
		"go.mod":           {Data: []byte("module example.com/m\ngo 1.27\n")},
		"a.go":             {Data: []byte("package m\nfunc size() int { return 1 << 40 }\n")},
		"a_windows.go":     {Data: []byte("package m\nimport \"syscall\"\nfunc stop() { syscall.Kill(1, 9) }\n")},
		"a_darwin_test.go": {Data: []byte("package m\nvar text string = size()\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for platform, want := range map[string]string{
		"linux/amd64": "", "linux/arm": "overflows", "windows/amd64": "undefined: syscall.Kill", "darwin/arm64": "a_darwin_test.go",
	} {
		system, arch, _ := strings.Cut(platform, "/")
		env := append(os.Environ(), "GOOS="+system, "GOARCH="+arch)
		problems, err := check(&packages.Config{Dir: dir, Env: env, Tests: true}, []string{"./..."})
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(problems, "\n")
		if len(problems) != min(len(want), 1) || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", platform, got, want)
		}
	}
}

func TestADependencyWithoutFilesForThePlatformIsAnError(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	err = os.CopyFS(dir, fstest.MapFS{
		"m/go.mod":       {Data: []byte("module example.com/m\ngo 1.27\nrequire example.com/dep v0.0.0\nreplace example.com/dep => ../dep\n")},
		"m/a.go":         {Data: []byte("package m\nimport _ \"example.com/dep\"\n")},
		"dep/go.mod":     {Data: []byte("module example.com/dep\ngo 1.27\n")},
		"dep/a_linux.go": {Data: []byte("package dep\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	problems, err := check(&packages.Config{Dir: filepath.Join(dir, "m"), Env: append(os.Environ(), "GOOS=windows")}, []string{"."})
	if got := strings.Join(problems, "\n"); err != nil || !strings.Contains(got, "build constraints exclude all Go files") {
		t.Errorf("got %q, %v", got, err)
	}
}
