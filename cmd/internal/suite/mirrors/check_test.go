//go:build long && unix

package mirrors

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// compareWithCheck runs publish --check while no mirror is running: as things are, and after changes at both ends.
func (s *standing) compareWithCheck() {
	for range 2 {
		var before []tree
		for _, r := range s.replicas {
			before = append(before, s.readDir(r.dir))
		}
		listed, exitCode := s.runCheck()
		count := 0
		for i, r := range s.replicas {
			check.Equal(s.t, "the check has left "+r.name+" unchanged", maps.Equal(s.readDir(r.dir), before[i]), true)
			s.reject("the check of "+r.name, r.misjudged(listed[r.name], before[i]))
			count += len(listed[r.name])
		}
		check.Equal(s.t, "the exit code of the check", exitCode, min(count, 1))
		for range 3 {
			s.changeSource()
		}
		pick(s.userRand, s.replicas).use()
	}
}

// runCheck returns the kind of each difference, by receiver and name.
func (s *standing) runCheck() (listed map[string]map[string]string, exitCode int) {
	since := len(s.steps.String())
	p := s.start(clitest.OnLoopback(s.port, "publish", "src", "--name=p", "--mirror", "--check", "--json", "--expect=first,late", "--wait", timeout.String())...)
	s.await(p, nil)
	listed = map[string]map[string]string{}
	for line := range strings.Lines(s.steps.String()[since:]) {
		var d struct{ Type, Name, File, Kind string }
		if _, text, _ := strings.Cut(line, "publish| "); json.Unmarshal([]byte(text), &d) != nil || d.Type == "READY" {
			continue
		}
		if listed[d.Name] == nil {
			listed[d.Name] = map[string]string{}
		}
		if d.Type == "DIFFERENCE" {
			listed[d.Name][strings.Trim(strings.TrimPrefix(d.File, "src"), "/")] = d.Kind
		}
	}
	check.Equal(s.t, "the receivers that have answered", len(listed), len(s.replicas))
	return listed, p.exitCode
}

// misjudged describes the errors in the result of a check. seen is the copy.
func (r *replica) misjudged(listed map[string]string, seen tree) (wrong []string) {
	all := slices.Concat(names(r.source), names(seen), names(listed))
	slices.Sort(all)
	mayCount := false
	for _, name := range slices.Compact(all) {
		if name == "" { // It stands for the entries that are only counted.
			continue
		}
		allowed := r.differenceOf(name, seen)
		if _, isWanted := r.source[name]; !isWanted && listed[name] == "" {
			mayCount = true
			if r.made[seen[name].content] != nil && !r.isBelowFile(name) && listed[""] != "extra" {
				wrong = append(wrong, name+" is neither listed nor counted")
			}
		}
		if !slices.Contains(allowed, listed[name]) {
			wrong = append(wrong, fmt.Sprintf("%s is listed as %q, want one of %q", name, listed[name], allowed))
		}
	}
	if listed[""] != "" && (!mayCount || listed[""] != "extra") {
		wrong = append(wrong, "the top directory is listed as "+listed[""])
	}
	return wrong
}

// isBelowFile reports whether the source has a file in place of a directory of name.
func (r *replica) isBelowFile(name string) bool { return r.givesWay(path.Dir(name)) }

// differenceOf returns the kinds of difference that a check may report for a name, where "" stands for none.
func (r *replica) differenceOf(name string, seen tree) []string {
	want, isWanted := r.source[name]
	has, exists := seen[name]
	_, wasTouched := r.touched[name]
	mayBeUsers := wasTouched || r.userDirs[name] || r.isAdopted
	switch {
	case !isWanted && !exists:
		return []string{""}
	case !isWanted:
		return r.surplusOf(name, seen, mayBeUsers)
	case !exists:
		return []string{"missing"}
	case want.isDir() != has.isDir() || want.isLink() != has.isLink():
		return []string{"other-type"}
	case want.content != has.content:
		return []string{"other-content"}
	case has.mode == r.copyMode(want):
		return []string{""}
	case mayBeUsers:
		return []string{"", "other-mode"}
	}
	return []string{"other-mode"}
}

// surplusOf is differenceOf for an entry that the source lacks.
func (r *replica) surplusOf(name string, seen tree, mayBeUsers bool) (allowed []string) {
	if work := r.made[seen[name].content]; work != nil && work.isEdit {
		return []string{"", "extra"}
	} else if work != nil {
		return []string{""}
	}
	holds := func(isOne func(inner string) bool) bool {
		return slices.ContainsFunc(names(seen), func(inner string) bool { return within(inner, name) && isOne(inner) })
	}
	if !r.isBelowFile(name) && holds(func(inner string) bool { return r.made[seen[inner].content] != nil }) {
		return []string{""}
	}
	allowed = []string{"to-delete"}
	isNeeded := func(inner string) bool { return r.isNeeded(inner, seen) }
	isInObstacle := slices.ContainsFunc(names(r.source), func(top string) bool { return within(name, top) && r.isBlocked(top, seen) })
	if mayBeUsers || isInObstacle || holds(func(inner string) bool { return r.userDirs[inner] || isNeeded(inner) }) {
		allowed = append(allowed, "")
	}
	if isNeeded(name) {
		allowed = append(allowed, "extra")
	}
	return allowed
}
