package tidy

import "testing"

func TestWordsFindsUnfinishedWorkAndPathsElsewhere(t *testing.T) {
	// These words are assembled here because this file must follow the rule too.
	todo, fixme, shared := "TO"+"DO", "FIX"+"ME", "../sha"+"red"
	tree := treeOf(t, map[string]string{
		"a.go":     "package a\n\n// " + todo + ": later.\n",
		"a_b.go":   "package a\n\n// " + todo + "(ann): needs the next version of Go.\n// " + todo + "(ann)\n",
		"b.md":     "a\n" + fixme + " b\n",
		"c.sh":     "mktemp -d name.XXXXXX\n# X" + "XX\ncat /wo" + "rk/a /tm" + "p\n",
		"d.txt":    "see " + shared + "/design.md, not " + shared + "ness\n",
		"e.md":     "https://example.org/wo" + "rk/a and bin/wo" + "rk/a, To" + "do lists\n",
		"go.sum":   "h1:" + todo + "=\n",
		".ci/run":  "# fine\n",
		"Makefile": "x: # " + todo + "\n",
	})
	finds(t, Words(tree),
		"Makefile:1: \""+todo,
		"a.go:3: \""+todo,
		"a_b.go:4: \""+todo,
		"b.md:2: \""+fixme,
		"c.sh:2: \"X"+"XX\" marks unfinished",
		"c.sh:3: \" /wo"+"rk/a\" is outside",
		"d.txt:1: \""+shared+"\"")
}

func TestWordsFindsEveryDirectoryOfOneMachine(t *testing.T) {
	for _, dir := range []string{"home", "root", "work", "tmp"} {
		t.Run(dir, func(t *testing.T) {
			tree := treeOf(t, map[string]string{"a.md": "/" + dir + "/a\n"})
			finds(t, Words(tree), `a.md:1: "/`+dir+`/a" is outside`)
		})
	}
}
