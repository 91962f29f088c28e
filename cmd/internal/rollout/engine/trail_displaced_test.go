package engine

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestDisplacedInstalls(t *testing.T) {
	// Each word is the running version, and maybe a new success (NAME@DIGEST). The last one is the query.
	for _, c := range []struct{ name, reports, want string }{
		{"a name for each version", "0 1,a@a 2,b@b a@a", "a@a"},
		{"the latest", "0 1,a@a 2,b@b b@b", ""},
		{"with reboots", "0 0,a@a 1 1,b@b 2 a@a", "a@a"},
		{"before the next reboot", "0 0,a@a 1 1,b@b a@a", ""},
		{"before its own reboot", "0 1,fw@a 1,fw@b fw@b", ""},
		{"a fallback", "1 2,fw@b 1 fw@b", "fw@b"},
		{"a repaired fallback", "1 2,fw@b 1 2,fw@b fw@b", ""},
		{"a second fallback", "1 2,fw@b 1 2,fw@b 1 fw@b", "fw@b"},
		{"a rebuild with the same version", "1 2,fw@b 1 2,fw@c 3,d@d fw@c", "fw@c"},
		{"flashed by hand", "1 2,fw@b 3 fw@b", "fw@b"},
		{"a reinstall before its reboot", "0 1,a@a 2,b@b 2,a@a a@a", ""},
		{"what a reinstall has replaced", "0 1,a@a 2,b@b 1,a@a b@b", "b@b"},
		{"a needless reinstall", "0 1,a@a 1,a@a 2,b@b a@a", "a@a"},
		{"a configuration", "0 0,cfg@a 1,fw@a 2,fw@b cfg@a", ""},
		{"a configuration before a reboot", "0 0,cfg@a 0,fw@a 1 1,fw@b 2 cfg@a", ""},
		{"a firmware before that reboot", "0 0,a@a 0,cfg@a 1 1,b@b 2 a@a", "a@a"},
		{"installed before the first version", "1,cfg@a 2,fw@b cfg@a", ""},
		{"another content", "1 2,fw@b 1 fw@c", ""},
		{"migrations", "0 1,a@a 2,b@b a@a+b@b", ""},
		{"only old migrations", "0 1,a@a 2,b@b 3,c@c a@a+b@b", "a@a b@b"},
	} {
		var trail Trail
		words := strings.Fields(c.reports)
		for i, word := range words[:len(words)-1] {
			running, event, _ := strings.Cut(word, ",")
			var changed []Item
			if event != "" {
				changed = append(changed, Item{File: parseGroupFile(event), State: OK, Time: int64(i)})
			}
			trail.observe(changed, true, running, false)
		}
		var asked []File
		for word := range strings.SplitSeq(words[len(words)-1], "+") {
			asked = append(asked, parseGroupFile(word))
		}
		var got []string
		for _, f := range trail.Displaced(asked) {
			got = append(got, formatGroupFile(f))
		}
		check.Equal(t, c.name, strings.Join(got, " "), c.want)
	}
}
