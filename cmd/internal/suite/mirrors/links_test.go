//go:build long && unix

package mirrors

import (
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// linkPrefix begins the content of a node that is a symbolic link, and is followed by its target.
const linkPrefix = "-> "

func linkTo(target string) node { return node{linkPrefix + target, fs.ModePerm} }

func (n node) isLink() bool { return strings.HasPrefix(n.content, linkPrefix) }

// hasLabel reports whether a node is a file whose label can be replaced in place.
func (n node) hasLabel() bool { return len(n.content) >= labelSize && !n.isLink() }

// newEntry returns a file or, with --archive, often a link. Those of track may lead out of the destination.
func (w *world) newEntry(rng *rand.Rand) node {
	if !w.archive || rng.IntN(3) > 0 {
		return w.newFile(rng)
	}
	targets := append([]string{".", "a/b", "./b/"}, w.segments()...)
	if w.isTrack {
		targets = append(targets, w.outside(), w.outside()+"/a", w.outside()+"/b", "../outside", "../../outside", "..")
	}
	return linkTo(pick(rng, targets))
}

// outside returns a directory with the same names as the source, which no command may read or change.
func (w *world) outside() string { return filepath.Join(w.home, "outside") }

var (
	outsideFiles = []string{"a/a", "a/b", "b", ".h"}
	longAgo      = time.Unix(1e9, 0)
)

func (w *world) makeOutside() {
	for _, name := range outsideFiles {
		path := filepath.Join(w.outside(), name)
		hosttest.WriteFile(w.t, path, "outside")
	}
	for _, name := range append(outsideFiles, "a", ".") {
		check.NoError(w.t, os.Chtimes(filepath.Join(w.outside(), name), longAgo, longAgo))
	}
	w.outsideState = w.statOutside()
}

// statOutside includes the access times, which the first read changes unless the disk is mounted with noatime.
func (w *world) statOutside() (state string) {
	for _, name := range append(outsideFiles, "a", ".") {
		state += fmt.Sprintf("%s: %+v\n", name, check.Must(os.Lstat(filepath.Join(w.outside(), name))).Sys())
	}
	return state
}

func (m *model) isExcluded(name string) bool {
	return slices.Contains(strings.Split(name, "/"), m.exclude)
}

// startExcluding makes the following runs exclude a name. track must then leave its copies alone. receive does
// not know of that, and still deletes them if a file replaces their directory.
func (m *model) startExcluding(segment string) {
	m.exclude = segment
	maps.DeleteFunc(m.offered, func(name string, _ []string) bool { return m.isExcluded(name) })
	for name, e := range m.dest {
		switch {
		case !m.isExcluded(name):
		case m.isTrack:
			m.dest[name] = entry{node: e.node, owner: user}
		case e.owner == command:
			m.dest[name] = entry{node: e.node, owner: either}
		}
	}
}

// treeFlags returns the flags that select what a sender copies.
func (m *model) treeFlags() (flags []string) {
	if m.archive {
		flags = append(flags, "--archive")
	}
	if m.exclude != "" {
		flags = append(flags, "--exclude", m.exclude)
	}
	return flags
}
