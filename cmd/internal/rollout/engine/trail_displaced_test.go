package engine

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestDisplacedInstalls(t *testing.T) {
	// Each word is the running version after a success (VERSION,NAME@DIGEST), or at a start of the receiver. With a
	// comma alone, it was read at another time. The last word is the query.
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
		{"a configuration before a fallback", "0 0,cfg@a 0,fw@a 1 0 cfg@a", ""},
		{"a configuration before other names", "0 0,cfg@a 0,a@a 1 1,b@b 2 cfg@a", ""},
		{"upgraded later by other means", "0 0,cfg@a 0 1 2 cfg@a", ""},
		{"upgraded without a reboot", "0 0,cfg@a 1, 2, cfg@a", ""},
		{"three names with reboots", "0 0,a@a 1 1,b@b 2 2,c@c 3 b@b", "b@b"},
		{"a reinstall with a reboot", "0 0,a@a 1 1,b@b 2 2,a@a 1 1,a@a 1 a@a", ""},
		{"a second try before its reboot", "1 1,fw@b 2 1 1,fw@a 1 1,fw@b fw@b", ""},
		{"installed before the first version", "1,cfg@a 2,fw@b cfg@a", ""},
		{"another content", "1 2,fw@b 1 fw@c", ""},
		{"migrations", "0 1,a@a 2,b@b a@a+b@b", ""},
		{"only old migrations", "0 1,a@a 2,b@b 3,c@c a@a+b@b", "a@a b@b"},
	} {
		var trail Trail
		var e *Queue
		words := strings.Fields(c.reports)
		for i, word := range words[:len(words)-1] {
			running, event, isRunning := strings.Cut(word, ",")
			if !isRunning || i == 0 {
				e = NewQueue(flatInbox{}, true)
				e.Observe(&trail, running, nil)
			}
			var installed []File
			if event != "" {
				f := parseGroupFile(event)
				e.jobs[f.Name] = &Job{File: f, result: Result{State: OK}, time: int64(i)}
				installed = append(installed, f)
			}
			e.Observe(&trail, running, installed)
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
