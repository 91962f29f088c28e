package tidy

import (
	"strings"
	"testing"
)

// pageTree returns a small repository whose README has these lines, with ´ for a backquote.
func pageTree(t *testing.T, lines ...string) *Tree {
	t.Helper()
	return treeOf(t, map[string]string{
		"README.md":      strings.ReplaceAll(strings.Join(lines, "\n"), "´", "`"),
		"Makefile":       "# Targets.\nlint: ## style\n",
		".ci/run":        "# Parts.\npart_faults() {\n}\n",
		".ci/steps/a.sh": "# Steps.\nstep_race() {\n}\n",
		"a/a.go":         "package a\n\nfunc (t *T) Here() {}\n",
		"a/c.tsx":        "export function Shown({ a }) {}\n",
		"a/b/other.go":   "package b\n\nfunc gone() {}\n",
		"a/b/b_test.go":  "package b\n\nfunc TestOther() {}\n",
		"a/l_test.go":    "//go:build long && unix\n\npackage a\n\nvar m = flag.Int(\"hours\", 1, \"\")\n\nfunc TestSlow() {}\n",
		"s/s_test.go":    "//go:build long\n\npackage s\n\nfunc TestSuite() {}\n",
		"a/a_test.go":    "package a\n\nvar n = flag.Int(\"kills\", 1, \"\")\n\nfunc TestOne() {}\nfunc BenchmarkFast() {}\nfunc FuzzRead() {}\n",
	})
}

func TestNamesFindsBrokenReferences(t *testing.T) {
	finds(t, Names(pageTree(t,
		"´a/a.go´ ´other.go´ ´a/b´ ´TestOne/sub´ ´BenchmarkFast´ ´photos/cat.jpg´ ´./check.sh´",
		"´pace.go´ ´a/c´ ´TestTwo´ ´FuzzWrite´",
		"| ´a/a.go´ | ´T.Here´, ´gone´ | x |",
		"| ´a/c.tsx´ | ´Shown´ | x |")),
		"README.md:2: there is no file or directory pace.go",
		"README.md:2: there is no file or directory a/c",
		"README.md:2: there is no TestTwo",
		"README.md:2: there is no FuzzWrite",
		"README.md:3: a/a.go has no function gone")
}

func TestNamesFindsCommandsThatCannotWork(t *testing.T) {
	finds(t, Names(pageTree(t,
		"´make lint N=1´ ´.ci/run race´ ´make tea´ ´.ci/run race walk´",
		"´´´sh",
		"go test ./a -run 'One$|Read' -bench=Fast -kills 3   # make nothing",
		"go test ./... -run Yours; go run ./a ./file",
		"X=1 go test ./a -run 'One/sub|Other' -bench One -lives 9",
		"true && go install ./c",
		"´´´",
		"´´´go",
		"make (x)",
		"´´´")),
		"README.md:1: Makefile has no tea",
		"README.md:1: .ci/run has no walk",
		"README.md:5: -run Other matches nothing",
		"README.md:5: -bench One matches nothing",
		"README.md:5: the tests have no flag -lives",
		"README.md:6: there is no package ./c")
}

func TestNamesFindsCommandsThatLackTheTagLong(t *testing.T) {
	finds(t, Names(pageTree(t,
		"´go test ./a´ ´go test ./a -run One´ ´go test -tags long ./a -run Slow -hours 2´ ´go test -tags=portable,long ./s´",
		"´go test ./a -run Slow´",
		"´go test ./a -hours 2´",
		"´go test -tags longer ./s´")),
		"README.md:2: these tests need -tags long",
		"README.md:3: these tests need -tags long",
		"README.md:4: these tests need -tags long")
}

func TestNamesTellsPartsFromSteps(t *testing.T) {
	finds(t, Names(pageTree(t, "´.ci/run all´ ´.ci/run all faults´ ´.ci/run all race´ ´.ci/run faults´")),
		"README.md:1: .ci/run all has no race",
		"README.md:1: .ci/run has no faults")
}

func TestNamesNeedsTheWholeNameOfATargetOrStep(t *testing.T) {
	finds(t, Names(pageTree(t, "´make lin´ ´make int´ ´.ci/run rac´")),
		"README.md:1: Makefile has no lin",
		"README.md:1: Makefile has no int",
		"README.md:1: .ci/run has no rac")
}
