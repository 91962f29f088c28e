package engine

import (
	"strings"
	"testing"
)

func TestOverlaps(t *testing.T) {
	for pair, want := range map[string]bool{
		"a a": true, "a b": false, "a a/b": false, "a a/#": true, "a a/+": false, "a/ a/+": true, "a/b/c a/#": true,
		"a/+ +/b": true, "a/+/c a/b/d": false, "+ a/b": false, "# a/b": true, "a a/b/#": false,
		"# $SYS/a": false, "+/a $SYS/a": false, "$SYS/# $SYS/a": true,
	} {
		a, b, _ := strings.Cut(pair, " ")
		if overlaps(a, b) != want || overlaps(b, a) != want {
			t.Errorf("%s: want %t", pair, want)
		}
	}
}

func TestDisjoint(t *testing.T) {
	for filters, want := range map[string]string{
		"a b": "a b", "a a": "a", "a/b a/#": "a/#", "a a/#": "a/#", "a/# a": "a/#", "a/+/c a/b/+": "a/+/+",
		"a/x b/y +/x": "b/y +/x", "b/y a/+ +/x": "+/+", "# $SYS/#": "# $SYS/#", "a/b/c +/#": "+/#",
	} {
		equal(t, disjoint(strings.Fields(filters)), strings.Fields(want)...)
	}
}

func TestTopicsAndNames(t *testing.T) {
	for _, topic := range []string{"a+", "#", "a\x00", "\xff", "\u0085", "\uffff", "\ufdd0"} {
		if CheckTopic(topic) == nil {
			t.Errorf("%q is accepted", topic)
		}
	}
	if err := CheckTopic("a b/ü//$"); err != nil {
		t.Error(err)
	}
	equal(t, []string{escapeLevel("a/+#% ü\n\xff\uffff")}, "a%2F%2B%23%25 ü%0A%FF%EF%BF%BF")
	equal(t, []bool{isGenerated("09ABEF"), isGenerated("09ABE"), isGenerated("09ABEF0"), isGenerated("09GBEF")}, true, false, false, false)
}
