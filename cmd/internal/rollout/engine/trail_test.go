package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestTrail(t *testing.T) {
	// Each word is a report: the running version, and maybe a new success (NAME@DIGEST) or a pending command (?).
	// An exclamation mark means that it is a fallback.
	for name, reports := range map[string]string{
		"fallback and repair":       "1 2,fw@b 1! 1,?! 2,fw@b 1!",
		"a repair without effect":   "1 2,fw@b 1! 1,fw@b! 2",
		"reboot after the success":  "1 1,fw@b 2 1!",
		"verified rollback":         "1 2,? 2,fw@b 1,? 1,fw@a 2!",
		"rollback, and then reboot": "1 2,fw@b 2,fw@a 1",
		"only a configuration":      "1 1,cfg@a 1 1,cfg@b",
		"a configuration later":     "1 1,cfg@a 2,fw@b 2,cfg@b 1! 1,cfg@c!",
		"both before the reboot":    "1 1,fw@b 1,cfg@a 2 2,fw@a 1",
		"accepting the fallback":    "1 2,fw@b 1! 1,fw@a",
		"another version":           "1 2,fw@b 0",
		"unreadable meanwhile":      "1 ,fw@b 1 2 1!",
		"a name for each version":   "1 2,b@b 3,c@c 2!",
		"first seen after it":       "2,fw@b 1 2",
		"repair of an unseen one":   "2,fw@b 2,cfg@a 1 1,fw@b 2",
	} {
		var trail Trail
		installed := map[string]Item{}
		for i, word := range strings.Fields(reports) {
			word, want := strings.CutSuffix(word, "!")
			running, event, _ := strings.Cut(word, ",")
			if f := parseGroupFile(event); f.SHA256 != "" {
				installed[f.Name] = Item{File: f, State: OK, Time: int64(i)}
			}
			items := slices.Collect(maps.Values(installed))
			if event == "?" {
				items = append(items, Item{State: Waiting})
			}
			trail.Observe(items, true, running)
			check.Equal(t, fmt.Sprint(name, ", report ", i), trail.HasFallenBack(), want)
		}
	}
}
