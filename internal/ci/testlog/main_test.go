package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"
)

const quickTests = `package a

import (
	"fmt"
	"os"
	"testing"
)

func slow(t *testing.T) {
	if os.Getenv("LONG") == "" {
		t.Skip("slow test: set LONG")
	}
}

func TestMain(m *testing.M) { os.Exit(m.Run()) }

func Testify() {}

func TestQuick(t *testing.T) { t.Log("chatter") }

func TestSlow(t *testing.T) { slow(t) }

func TestSlowWithRoot(t *testing.T) {
	slow(t)
	t.Log("looking for root")
	t.Skip("needs root")
}

func TestTable(t *testing.T) {
	t.Run("quick", func(*testing.T) {})
	t.Run("slow", slow)
}

func TestBroken(t *testing.T) {
	t.Run("fine", func(t *testing.T) { t.Log("chatter") })
	t.Run("wrong", func(t *testing.T) { t.Error("two is not three") })
}

func Example() {
	fmt.Println("hello")
	// Output: hello
}

func Example_onlyCompiled() {}

func Example_silent() {
	// Output:
}
`

// inRepository makes a small repository the working directory, and returns a directory for its results.
func inRepository(t *testing.T) string {
	tagged := func(tag, name string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("//go:build " + tag + "\n\npackage a\nimport \"testing\"\nfunc " + name + "(*testing.T) {}\n")}
	}
	t.Chdir(t.TempDir())
	err := os.CopyFS(".", fstest.MapFS{
		"go.mod":               {Data: []byte("module " + module + "\ngo 1.27\n")},
		"a/quick_test.go":      {Data: []byte(quickTests)},
		"a/suite_test.go":      tagged("long", "TestSuite"),
		"a/peers_test.go":      tagged("interop", "TestPeers"),
		"a/testdata/a_test.go": tagged("long", "TestSample"),
		"a/other_test.go":      tagged("long && plan9", "TestElsewhere"),
		"nested/go.mod":        {Data: []byte("module " + module + "/nested\n")},
		"nested/a/a_test.go":   tagged("long", "TestNested"),
	})
	if err != nil {
		t.Fatal(err)
	}
	return t.TempDir()
}

func testlog(t *testing.T, verb, dir, input string) string {
	t.Helper()
	var out strings.Builder
	if err := run(verb, dir, strings.NewReader(input), &out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// goTest records a run of the tests, and returns what is printed.
func goTest(t *testing.T, dir string, args ...string) string {
	t.Helper()
	events, _ := exec.Command("go", append([]string{"test", "-json", "-count=1", "-vet=off", "./a"}, args...)...).Output() // TestBroken fails
	return testlog(t, "record", dir, string(events))
}

func want(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestALongRunCompletesAQuickOne(t *testing.T) {
	dir := inRepository(t)
	if pending := testlog(t, "pending", dir, ""); !strings.Contains(pending, "./a Example\n./a Example_silent\n") {
		t.Errorf("before any run, the examples with output are not pending:\n%s", pending)
	}
	goTest(t, dir)
	want(t, testlog(t, "pending", dir, ""), "./a TestSlow\n./a TestSlowWithRoot\n./a TestTable\n./a TestSuite\n")

	t.Setenv("LONG", "1")
	goTest(t, dir, "-tags=long", "-run", "Slow|Table|Suite")
	t.Setenv("LONG", "")
	goTest(t, dir) // as the race detector's step does
	want(t, testlog(t, "pending", dir, ""), "./a TestSlowWithRoot\n")
	want(t, testlog(t, "skipped", dir, ""), "tests and subtests that no step ran: 1\n  needs root\n    ./a: TestSlowWithRoot\n")
	want(t, testlog(t, "unrun", dir, ""), `tests and subtests that no step ran: 4
  needs another platform or build tag
    ./a: TestElsewhere TestPeers
  needs root
    ./a: TestSlowWithRoot
  no step of this run selects it
    ./nested/a: TestNested
`)
}

func TestOnlyFailuresAndSummariesArePrinted(t *testing.T) {
	dir := inRepository(t)
	printed := goTest(t, dir)
	for text, isWanted := range map[string]bool{
		"two is not three": true, "--- FAIL: TestBroken/wrong": true, "FAIL\t" + module + "/a": true,
		"chatter": false, "slow test": false, "=== RUN": false, "PASS": false,
	} {
		if strings.Contains(printed, text) != isWanted {
			t.Errorf("want %q: %v, in:\n%s", text, isWanted, printed)
		}
	}
	printed = goTest(t, dir, "-run", "Quick")
	if !strings.HasPrefix(printed, "ok  \t"+module+"/a\t") || strings.Count(printed, "\n") != 1 {
		t.Errorf("a run that passes prints:\n%s", printed)
	}
}

func TestOtherOutputIsNotLost(t *testing.T) {
	input := `a line of the demo
{"type":"READY"}
{"Action":"build-output","Output":"a.go:1: undefined: x\n"}
{"Action":"output","Package":"p","Test":"TestKilled","Output":"last words\n"}
no final newline: `
	want(t, testlog(t, "record", t.TempDir(), input),
		"a line of the demo\n{\"type\":\"READY\"}\na.go:1: undefined: x\nno final newline: last words\n")
}
