package tidy

import "testing"

func TestStyleFindsDenseCode(t *testing.T) {
	const source = `package p
type T struct {
	size int // of the file
	name string // often empty
}
func f() {
	a, b = 1, 2
	a, b = b, a
	a, b = b, c
	a, b = pair()
	c, d := 1, 2
	if t.size = 1; a {}
	if err = g(); err != nil {}
	_ = a && (b || c)
}
`
	tree := treeOf(t, map[string]string{"p/p.go": source, "p/p_test.go": source, "p/testdata/p.go": source})
	finds(t, Style(tree),
		"p/p.go:3: the field's comment begins",
		"p/p.go:7: use one assignment",
		"p/p.go:9: use one assignment",
		"p/p.go:12: assign the field")
}
