//go:build long && unix

package mirrors

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// umask applies to the tests and to the commands.
const umask = 0o022

// directory is the content of a node that is a directory. No file has it.
const directory = "directory"

// A node is a file, a directory or a symbolic link.
type node struct {
	content string
	mode    fs.FileMode
}

func (n node) isDir() bool { return n.content == directory }

func (n node) String() string {
	if n.isDir() {
		return fmt.Sprintf("directory (%o)", n.mode)
	}
	if n.isLink() {
		return "link " + n.content
	}
	return fmt.Sprintf("file %q (%d bytes, %o)", n.content[:min(len(n.content), labelSize)], len(n.content), n.mode)
}

// A tree contains nodes by their slash-separated names.
type tree map[string]node

func names[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// within reports whether name is top, or below it.
func within(name, top string) bool { return name == top || strings.HasPrefix(name, top+"/") }

// An owner is who may replace or delete an entry of the destination.
type owner string

const (
	command owner = "the command's"
	user    owner = "the user's"
	// The user has written the entry, but the command may be unable to tell it from a copy.
	either owner = "the user's or the command's"
)

// An entry is a node in the destination.
type entry struct {
	node
	owner   owner
	editsOf []string // the versions that the command may have had a record of when the user wrote this
}

// settings are the differences between the commands.
type settings struct {
	isTrack   bool
	preserve  bool // modes and empty directories are copied
	overwrite bool
	archive   bool     // the source also has links and hidden names
	exclude   string   // a segment, or ""
	someNames []string // replaces the usual segments
}

// A model knows the source, and who owns what in the destination.
type model struct {
	settings
	source  tree
	dest    map[string]entry
	offered map[string][]string    // by name, the contents that a running command could see since its last success
	records map[string][]string    // by name, the contents that the command may have recorded as written by itself
	shown   map[string]fs.FileMode // by content, all permissions that a command could see on a file of the source
}

func newModel(s settings) *model {
	return &model{s, tree{}, map[string]entry{}, map[string][]string{}, map[string][]string{}, map[string]fs.FileMode{}}
}

// offer notes that a command can see the source as it is now.
func (m *model) offer() {
	for name, n := range m.source {
		if m.isExcluded(name) {
			continue
		}
		m.shown[n.content] |= n.mode
		if !slices.Contains(m.offered[name], n.content) {
			m.offered[name] = append(m.offered[name], n.content)
		}
		// A modified copy is up to date again if the source has the same content. It may keep the user's mode.
		if e := m.dest[name]; len(e.editsOf) > 0 && !e.isDir() && e.content == n.content {
			m.dest[name] = entry{e.node, either, e.editsOf}
		}
	}
	for _, name := range slices.Concat(names(m.offered), names(m.dest)) {
		if _, isInSource := m.source[name]; !isInSource && m.dest[name].owner != user {
			m.mayPrune(path.Dir(name))
		}
	}
}

// mayPrune notes that a copy in dir may be deleted. Directories that this leaves empty go with it. Only a command
// that copies directories records which ones it has created, and keeps those of the user, unless they give way to a file.
func (m *model) mayPrune(dir string) {
	for ; dir != "."; dir = path.Dir(dir) {
		if e := m.dest[dir]; e.owner == user && e.isDir() && (!m.preserve || m.givesWay(dir)) {
			m.dest[dir] = entry{node: e.node, owner: either}
		}
	}
}

// givesWay reports whether the source has a file in place of dir, or of a parent.
func (m *model) givesWay(dir string) bool {
	for ; dir != "."; dir = path.Dir(dir) {
		if n, exists := m.source[dir]; exists && !n.isDir() {
			return true
		}
	}
	return false
}

// userWrites notes that the user has created or modified an entry.
func (m *model) userWrites(name string, n node) {
	if old := m.dest[name]; old.owner == command { // Its receipt stays, even if that run was killed.
		m.records[name] = append(m.records[name], old.content)
	}
	// A run that did not succeed may have recorded a version without giving it its name.
	recorded := slices.Concat(m.records[name], m.offered[name])
	versions := slices.DeleteFunc(slices.Clone(recorded), func(c string) bool { return c == directory })
	e := entry{n, user, versions}
	switch {
	case m.overwrite && n.isLink() && len(versions) > 0: // It is protected unless a link was delivered.
		e.owner = either
	case m.overwrite && m.dest[name].owner == command:
		e.owner = command
	case slices.Contains(recorded, n.content), m.overwrite && !n.isDir() && len(versions) > 0:
		e.owner = either
	}
	m.dest[name] = e
}

var asideSuffix = regexp.MustCompile(`\.changed-\d+$`)

// isRenamed reports whether now is name, or what track has renamed it or one of its directories to.
func isRenamed(name, now string) bool {
	was, is := strings.Split(name, "/"), strings.Split(now, "/")
	return slices.EqualFunc(was, is, func(a, b string) bool { return a == b || a == asideSuffix.ReplaceAllString(b, "") })
}

// locate returns the name under which an entry of the user's is now, or "" if it is lost.
func (m *model) locate(name string, seen tree) string {
	want := m.dest[name].content
	if m.isTrack {
		for _, aside := range names(seen) {
			_, isOld := m.dest[aside]
			if !isOld && isRenamed(name, aside) && seen[aside].content == want {
				return aside
			}
		}
	}
	if n, exists := seen[name]; exists && n.content == want {
		return name
	}
	return ""
}

// wasOffered reports whether a command may have needed the place of a name, or of one of its directories.
func (m *model) wasOffered(name string) bool {
	isFile := func(content string) bool { return content != directory }
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if slices.ContainsFunc(m.offered[dir], isFile) {
			return true
		}
	}
	return len(m.offered[name]) > 0
}

// explain assigns an owner to everything that is seen in the destination. It also returns the changes that no rule allows.
func (m *model) explain(seen tree) (dest map[string]entry, wrong []string) {
	dest = map[string]entry{}
	for _, name := range names(m.dest) {
		e := m.dest[name]
		if e.owner == command {
			continue
		}
		at := m.locate(name, seen)
		switch {
		case at == "" && e.owner == user:
			wrong = append(wrong, fmt.Sprintf("lost: %s, the user's %v", name, e.node))
		case at == "":
		case e.owner == user && seen[at].mode&^e.mode != 0:
			wrong = append(wrong, fmt.Sprintf("more accessible: %s, the user's %v, is now a %v", name, e.node, seen[at]))
		case at == name:
			dest[at] = entry{seen[at], e.owner, e.editsOf}
		case !m.wasOffered(name):
			wrong = append(wrong, fmt.Sprintf("renamed for no reason: %s, the user's %v", name, e.node))
		default:
			dest[at] = entry{seen[at], user, nil}
		}
	}
	for _, name := range names(seen) {
		if _, isExplained := dest[name]; isExplained {
			continue
		}
		n := seen[name]
		wasDir := func(old string) bool { return m.dest[old].isDir() && isRenamed(old, name) && m.wasOffered(old) }
		if m.isTrack && n.isDir() && strings.Contains(name, ".changed-") && slices.ContainsFunc(names(m.dest), wasDir) {
			dest[name] = entry{node: n, owner: either} // It was renamed with the user's files in it.
			continue
		}
		old, existed := m.dest[name]
		isUnchanged := existed && old.content == n.content
		if !isUnchanged && !slices.Contains(m.offered[name], n.content) {
			wrong = append(wrong, fmt.Sprintf("not from the source: %s is a %v", name, n))
		}
		if isNewFile := !isUnchanged && !n.isDir() && !n.isLink(); isNewFile && n.mode&0o044&^m.shown[n.content] != 0 {
			wrong = append(wrong, fmt.Sprintf("more readable than its source has ever been: %s is a %v", name, n))
		}
		dest[name] = entry{node: n, owner: command}
	}
	return dest, wrong
}

// succeeded replaces the guesses about the command's records, after it has exited with 0.
func (m *model) succeeded(before map[string]entry) {
	for name, contents := range m.offered {
		// Only a run that was interrupted, or whose source changed, can have recorded what is not there.
		if e := m.dest[name]; e.owner != user || len(contents) > 1 {
			m.records[name] = append(m.records[name], contents...)
		}
	}
	clear(m.offered)
	for name, e := range before {
		if _, exists := m.dest[name]; !exists && e.owner == command {
			delete(m.records, name)
		}
	}
	for name, e := range m.dest {
		if e.owner == command && e.content == m.source[name].content {
			m.records[name] = []string{e.content}
		}
	}
}

// wanted returns the part of the source that must have a copy.
func (m *model) wanted() tree {
	want := tree{}
	for name, n := range m.source {
		if (n.isDir() && !m.preserve) || m.isExcluded(name) {
			continue
		}
		for ; name != "."; name = path.Dir(name) {
			want[name] = m.source[name]
		}
	}
	return want
}

// obstacles returns the entries of dest that may keep a name of the source from being copied, by that name.
func (m *model) obstacles(dest map[string]entry) map[string][]string {
	found := map[string][]string{}
	for name, n := range m.wanted() {
		for _, other := range names(dest) {
			e := dest[other]
			isRight := other == name && e.content == n.content
			isSetAside := m.isTrack && !m.isExcluded(other)
			isInTheWay := other == name || within(other, name) && !n.isDir()
			if e.owner != command && isInTheWay && !isRight && !isSetAside {
				found[name] = append(found[name], other)
			}
		}
	}
	return found
}

// copyMode returns the mode that a copy of n must have if modes are preserved.
func (m *model) copyMode(n node) fs.FileMode {
	mode := n.mode
	if !m.isTrack && !n.isLink() {
		mode &^= umask
	}
	if n.isDir() {
		return mode | 0o700
	}
	return mode | 0o600
}

// missing describes the names of want that have no right copy in dest. The file growing may have a later version.
func (m *model) missing(want tree, dest map[string]entry, growing string) (wrong []string) {
	for _, name := range names(want) {
		n := want[name]
		e, exists := dest[name]
		isCurrent := e.content == n.content || name == growing && !e.isDir() && strings.HasPrefix(e.content, n.content)
		switch {
		case !exists:
			wrong = append(wrong, fmt.Sprintf("no copy: %s, a %v", name, n))
		case !isCurrent:
			wrong = append(wrong, fmt.Sprintf("wrong copy: %s is %s %v, and the source has a %v", name, e.owner, e.node, n))
		case m.isTrack && e.isDir() && e.mode&^m.copyMode(n) == 0 && holdsOthers(dest, want, name): // It stays private.
		case m.preserve && e.owner == command && e.mode != m.copyMode(n):
			wrong = append(wrong, fmt.Sprintf("wrong mode: %s is a %v, and the source has a %v", name, e.node, n))
		}
	}
	return wrong
}

// holdsOthers reports whether a directory contains anything but the command's copies of want.
func holdsOthers(dest map[string]entry, want tree, dir string) bool {
	return slices.ContainsFunc(names(dest), func(name string) bool {
		return name != dir && within(name, dir) && (dest[name].owner != command || dest[name].content != want[name].content)
	})
}

// behind describes what a command that keeps running has yet to do. For publish, deleted lists the files that it must retract.
func (m *model) behind(dest map[string]entry, deleted []string) []string {
	want := m.wanted()
	for blocked := range m.obstacles(dest) {
		maps.DeleteFunc(want, func(name string, _ node) bool { return within(name, blocked) })
	}
	if !m.isTrack { // it watches only files
		maps.DeleteFunc(want, func(_ string, n node) bool { return n.isDir() })
	}
	wrong := m.missing(want, dest, "")
	for _, name := range names(dest) {
		_, isInSource := m.source[name]
		holdsUsers := slices.ContainsFunc(names(dest), func(inner string) bool { return within(inner, name) && dest[inner].owner != command })
		if !isInSource && !holdsUsers && (m.isTrack || slices.Contains(deleted, name)) {
			wrong = append(wrong, fmt.Sprintf("not deleted: %s, a %v", name, dest[name].node))
		}
	}
	return wrong
}

// holders returns the names in t that have the content of n.
func holders(t tree, n node) []string {
	return slices.DeleteFunc(names(t), func(name string) bool { return t[name].content != n.content })
}

// vanished describes the content that the source and the copy both had before a run, and that the copy now lacks.
func vanished(source, before, after tree) (wrong []string) {
	for name, n := range before {
		isShared := !n.isDir() && n.hasLabel() && len(holders(source, n)) > 0
		if isShared && len(holders(after, n)) == 0 && !mustGiveWay(source, before, name) {
			wrong = append(wrong, fmt.Sprintf("vanished: %s, a %v, which the source has as %s", name, n, holders(source, n)))
		}
	}
	return wrong
}

// mustGiveWay reports whether a copy may have to lose its name before its content has a new one: to another kind of
// entry, or in a cycle of names, such as a swap. For that moment, the content is only in an open file.
func mustGiveWay(source, dest tree, name string) bool {
	for above := name; above != "."; above = path.Dir(above) {
		if n, exists := source[above]; exists && n.isDir() == (above == name) {
			return true
		}
	}
	next := name
	for range source {
		from := holders(dest, source[next])
		if len(from) == 0 || from[0] == next {
			break
		}
		if next = from[0]; next == name {
			return true
		}
	}
	return false
}
