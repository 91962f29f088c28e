package tidy

import "testing"

func TestReference(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"doc.go": "// [" + module + "/good] and [" + module + "/bare]\npackage root\n",
		"good/good.go": `package good

import rules "` + module + `/good/engine"

// Limits has these fields:
//
//	Listed int // default 64
//	Stale  int // default 10
type Limits = rules.Limits
`,
		"good/example_test.go": "package good\n\nfunc Example() {}\n",
		"good/engine/engine.go": `// Package engine is part of good: it has the rules.
package engine

type Limits struct {
	Listed  int // 64 by default
	Stale   int // 20 by default
	Missing int
	private int
}
`,
		"bare/bare.go":         "package bare\n",
		"stray/stray.go":       "// Package stray does things.\npackage stray\n",
		"internal/part/doc.go": "package part\n",
		"cmd/tool/main.go":     "package main\n",
	})
	finds(t, Reference(tree),
		"good/good.go:9: list the field Stale",
		"good/good.go:9: list the field Missing",
		"bare: doc.go lists this package, but it has no Example",
		"stray: begin the comment")
}
