package tidy

import (
	"fmt"
	"strings"
	"testing"
)

// impureLines are lines with one violation each, and the beginning of the finding.
var impureLines = []struct{ line, want string }{
	{`func f() { go f() }`, "a goroutine"},
	{`type t chan int`, "a channel type"},
	{`func f() { select {} }`, "a select"},
	{`func f[C ~[]int](m map[int]C) { for range m { } }`, "a loop over a map"},
	{`type set map[int]bool; func f(s set) { for range s { } }`, "a loop over a map"},
	{`func f[M ~map[int]int](m M) { for range m { } }`, "a loop over a map"},
	{`func f(m []map[int]int) { for _, v := range m { _ = v[0] } }`, ""},
	{`var now = time.Now`, "time.Now"},
	{`import clock "time"; var _ = clock.Since`, "time.Since"},
	{`import . "time"; var _ = NewTimer`, "time.NewTimer"},
	{`var _ = time.Duration.String`, ""},
	{`func f(a, b time.Time) bool { return a.After(b) }`, ""},
	{`var n = rand.N(7)`, "global randomness (math/rand/v2.N)"},
	{`var r = rand.New(rand.NewPCG(1, 2)); var n = r.IntN(7)`, ""},
	{`func f() { fmt.Println() }`, "fmt.Println"},
	{`var s = fmt.Sprint()`, ""},
	{`import _ "os"`, "import of os"},
	{`import _ "net"`, "import of net "},
	{`import _ "net/netip"`, ""},
	{`import _ "sync"`, "import of sync"},
	{`import _ "sync/atomic"`, "import of sync/atomic"},
	{`import _ "log/slog"`, "import of log/slog"},
	{`import _ "crypto/rand"`, "import of crypto/rand"},
	{`import _ "maps"`, "import of maps"},
	{`import _ "runtime"`, "import of runtime"},
	{`import _ "syscall"`, "import of syscall"},
	{`import _ "unsafe"`, "import of unsafe"},
	{`import _ "` + module + `/link"`, "import of " + module + "/link"},
	{`import _ "` + module + `/zre"`, ""},
}

func TestPureFindsSideEffects(t *testing.T) {
	tree := treeOf(t, map[string]string{})
	from, err := tree.importFrom(root, "bytes", "fmt", "log/slog", "math/rand/v2", "net", "crypto/rand", "maps", "time", module+"/link")
	needGo(t, err)
	for _, c := range impureLines {
		findings, err := Pure(treeOf(t, map[string]string{"a/engine/a.go": snippet(c.line)}), from)
		if err != nil {
			t.Fatalf("%s: %v", c.line, err)
		}
		var want []string
		if c.want != "" {
			want = []string{fmt.Sprintf("a/engine/a.go:%d: %s", snippetLine, c.want)}
		}
		finds(t, findings, want...)
	}
}

// snippetLine is the number of the line in a snippet.
const snippetLine = 2

// snippet returns a file with a line of Go and the imports that it needs.
func snippet(line string) string {
	var imports strings.Builder
	for name, p := range map[string]string{"fmt.": "fmt", "rand.": "math/rand/v2", "time.": "time"} {
		if strings.Contains(line, name) && !strings.Contains(line, "import") {
			fmt.Fprintf(&imports, "import %q; ", p)
		}
	}
	return "package a\n" + imports.String() + line + "\n"
}

func TestPureLeavesOthersAndTestsAlone(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"other/a.go":    "package a\nfunc f() { go f() }\n",
		"zre/a.go":      "package a\n",
		"zre/a_test.go": "package a\nfunc f() { go f() }\n",
	})
	findings, err := Pure(tree, nil)
	if err != nil {
		t.Fatal(err)
	}
	finds(t, findings)
}

func TestPureLeavesExemptFilesAlone(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"curve/a.go":      "package a\nfunc f() { go f() }\n",
		"curve/system.go": "package a\nfunc g() { go g() }\n",
	})
	findings, err := Pure(tree, nil)
	if err != nil {
		t.Fatal(err)
	}
	finds(t, findings, "curve/a.go:2: a goroutine")
}

func TestPureNeedsCodeThatCompiles(t *testing.T) {
	tree := treeOf(t, map[string]string{"zre/a.go": "package a\nvar x = y\n"})
	if _, err := Pure(tree, nil); err == nil {
		t.Error("code that does not compile was called pure")
	}
}
