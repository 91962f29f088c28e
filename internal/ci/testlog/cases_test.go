package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestATestWithLongCasesIsPendingAlthoughItHasPassed(t *testing.T) {
	declared, err := declaredTests(fstest.MapFS{
		"a/a_test.go": {Data: []byte(`package a
			func TestPlain(t *T)    { again() }
			func TestSeeds(t *T)    { long.Pick[uint64](2, many) }
			func TestDuration(t *T) { long.Pick(3*time.Second, time.Hour) }
			func TestWanted(t *T)   { if long.Wanted() {} }
			func TestRows(t *T)     { long.Pick[[]row](rows[:1], rows) }
			func TestTexts(t *T)    { long.Pick("a", "b") }
			func TestHelper(t *T)   { t.Run("", func() { world.play() }) }`)},
		"a/helpers_test.go": {Data: []byte(`package a
			func again()     { again() }
			func (W) play()  { variants() }
			func variants()  { long.Pick(nil, all) }`)},
		"b/b_test.go": {Data: []byte("package b\nfunc TestOtherDirectory(t *T) { variants() }")},
	})
	if err != nil {
		t.Fatal(err)
	}
	all := results{ran: map[test]bool{}}
	for _, d := range declared {
		all.ran[d.test] = true
	}
	var out strings.Builder
	if err := printPending(&out, declared, all); err != nil {
		t.Fatal(err)
	}
	want(t, out.String(), "./a TestWanted\n./a TestRows\n./a TestTexts\n./a TestHelper\n")
}
