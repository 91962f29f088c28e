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
	// An exclamation mark means that it is a fallback, and a tilde that it may be one.
	for name, reports := range map[string]string{
		"fallback and repair":        "1 2,fw@b 1! 1,?! 2,fw@b 1!",
		"a repair without effect":    "1 2,fw@b 1! 1,fw@b! 2",
		"reboot after the success":   "1 1,fw@b 2 1!",
		"verified rollback":          "1 2,? 2,fw@b 1,? 1,fw@a 2!",
		"rollback, and then reboot":  "0 1,fw@a 2,fw@b 2,fw@a 1",
		"a rollback with a detour":   "0 1,fw@a 2,fw@b 2,fw@a 0! 0,fw@a! 2! 1 0!",
		"a new image, or factory":    "0 1,fw@a 1,fw@b 0~ 0,cfg@a~ 0,fw@b~ 1! 2",
		"an update ends the doubt":   "0 1,fw@a 1,fw@b 0~ 0,fw@c 3",
		"rollback to the running":    "0 1,fw@a 2,fw@b 1! 1,fw@a 2! 1",
		"rollback to the first":      "1,fw@a 2,fw@b 2,fw@a 1",
		"only a configuration":       "1 1,cfg@a 1 1,cfg@b",
		"a configuration later":      "1 1,cfg@a 2,fw@b 2,cfg@b 1! 1,cfg@c!",
		"both before the reboot":     "1,fw@a 1,fw@b 1,cfg@a 2 2,fw@a 1",
		"accepting the fallback":     "1 2,fw@b 1! 1,fw@a",
		"the factory image":          "1 2,fw@b 3,fw@c 1! 2! 3",
		"rollback by two":            "1,fw@a 2,fw@b 3,fw@c 3,fw@a 1 2! 1",
		"an update after a fallback": "1 2,fw@b 1! 3,fw@c 2!",
		"a needless reinstall":       "1 2,fw@b 2,fw@b 1!",
		"upgraded by other means":    "1 1,cfg@a 2 3 4",
		"another version":            "1 2,fw@b 0~ 0,cfg@a~ 0,fw@b~ 2 0~ 0,fw@c 3",
		"another file changes it":    "1 2,fw@b 2,app@a 3",
		"lost, and an update":        "lost 1,fw@a~ 1,cfg@a~ 1,fw@b~ 2 1!",
		"lost, and a reinstall":      "lost 1,fw@a~ 1~ 1,fw@a 2",
		"unreadable meanwhile":       "1 ,fw@b 1 2 1!",
		"a name for each version":    "1 2,b@b 3,c@c 2!",
		"first seen after it":        "2,fw@b 1 2",
		"repair of an unseen one":    "2,fw@b 2,cfg@a 1 1,fw@b 2",
	} {
		var trail, own Trail // that of a recorder, and that of the device, which sees only the changes
		installed := map[string]Item{}
		for i, word := range strings.Fields(reports) {
			if word == "lost" {
				trail.IsLost, own.IsLost = true, true
				continue
			}
			want := map[byte]Lag{'!': Behind, '~': UnknownLag}[word[len(word)-1]]
			word = strings.TrimRight(word, "!~")
			running, event, _ := strings.Cut(word, ",")
			var changed []Item
			if f := parseGroupFile(event); f.SHA256 != "" {
				installed[f.Name] = Item{File: f, State: OK, Time: int64(i)}
				changed = append(changed, installed[f.Name])
			}
			items := slices.Collect(maps.Values(installed))
			if event == "?" {
				items = append(items, Item{State: Waiting})
			}
			own.observe(changed, true, running, event == "?")
			check.Equal(t, fmt.Sprint(name, ", on the device, report ", i), own.Fallback(), want)
			trail.Observe(items, true, running)
			check.Equal(t, fmt.Sprint(name, ", report ", i), trail.Fallback(), want)
		}
	}
}

func TestATrailKeepsTheFactoryVersionAndTheFirmwareAtItsLimits(t *testing.T) {
	trail := Trail{Before: "factory", Running: "first", HasLeft: true} // as release 0.7.0 stores it
	install := func(name string, number int, running string) {
		trail.Observe([]Item{{Name: name, SHA256: fmt.Sprint(number), State: OK}}, true, running)
	}
	for i := range 21 {
		install("fw", i, fmt.Sprint(i))
	}
	for i := range 10 * maxFollowed {
		install(fmt.Sprint("cfg", i), 0, "20")
	}
	check.Equal(t, "files", len(trail.Installs), maxFollowed)
	check.Equal(t, "the cause", trail.Installs[installName(File{Name: "fw"})].IsCause, true)
	for running, want := range map[string]bool{"factory": true, "4": false, "5": true, "20": false} {
		trail.Observe(nil, true, running)
		check.Equal(t, running, trail.Fallback() == Behind, want)
	}
}
