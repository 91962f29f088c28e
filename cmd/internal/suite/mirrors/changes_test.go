//go:build long && unix

package mirrors

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const (
	// anchor is a file that the source always has, so that there is something to publish.
	anchor = "anchor"
	// labelSize is the length of the label at the start of a file, which is unique to that version.
	labelSize = 8
	maxDepth  = 3
)

var (
	fileModes = []fs.FileMode{0o644, 0o644, 0o600, 0o664, 0o755, 0o444}
	dirModes  = []fs.FileMode{0o755, 0o755, 0o700, 0o750, 0o775}
)

// segments returns few names, so that they are often used again, and by both sides.
func (m *model) segments() []string {
	if m.someNames != nil {
		return m.someNames
	}
	if m.archive {
		return []string{"a", "b", ".h", "é~"}
	}
	return []string{"a", "b", "c d", "é"}
}

// pick returns a random element, or the zero value if there is none. It always uses one random number.
func pick[T any](rng *rand.Rand, from []T) (choice T) {
	if n := rng.Uint32(); len(from) > 0 {
		return from[n%uint32(len(from))]
	}
	return choice
}

// filter returns the names in t whose nodes are directories, or else those that are files.
func filter(t tree, isDir bool) []string {
	return slices.DeleteFunc(names(t), func(name string) bool { return t[name].isDir() != isDir || name == anchor || name == sentinel })
}

// randomName returns a name in one of the directories of t. It may be in use.
func (w *world) randomName(rng *rand.Rand, t tree) string {
	dirs := slices.DeleteFunc(filter(t, true), func(name string) bool { return strings.Count(name, "/") >= maxDepth-1 })
	return path.Join(pick(rng, append(dirs, ".")), pick(rng, w.segments()))
}

func (w *world) newLabel() string {
	w.versions++
	return fmt.Sprintf("v%0*d", labelSize-1, w.versions)
}

// newFile returns a file that is usually small. The larger ones get delta updates, or are sent in pieces.
func (w *world) newFile(rng *rand.Rand) node {
	size := labelSize + rng.IntN(3000)
	switch n := rng.IntN(400); {
	case n < 20:
		return node{"", pick(rng, fileModes)}
	case n < 40:
		size += 200 << 10
	case n == 40:
		size += 4 << 20
	}
	data := make([]byte, size)
	check.Must(rand.NewChaCha8([32]byte{byte(rng.Uint32())}).Read(data))
	copy(data, w.newLabel())
	return node{string(data), pick(rng, fileModes)}
}

// write creates a node, or modifies a file in place.
func (w *world) write(name string, n node) {
	w.simulation.awaitNewTimestamp()
	if _, err := os.Readlink(name); err == nil || n.isLink() {
		check.NoError(w.t, os.RemoveAll(name))
	}
	if n.isLink() {
		check.NoError(w.t, os.Symlink(strings.TrimPrefix(n.content, linkPrefix), name))
		return
	}
	if n.isDir() {
		check.NoError(w.t, os.Mkdir(name, 0o700))
	} else {
		_ = os.Chmod(name, 0o600) // in case it exists and is read-only
		check.NoError(w.t, os.WriteFile(name, []byte(n.content), 0o600))
	}
	check.NoError(w.t, os.Chmod(name, n.mode))
}

// writeUnnoticed modifies a file, but keeps its size and its modification time. It returns the new version.
func (w *world) writeUnnoticed(name string, n node) node {
	before := check.Must(os.Stat(name))
	n.content = w.newLabel() + n.content[labelSize:]
	w.write(name, n)
	check.NoError(w.t, os.Chtimes(name, time.Time{}, before.ModTime()))
	return n
}

// put replaces whatever has a name in the source.
func (w *world) put(name string, n node) {
	if old, exists := w.source[name]; exists && (old.isDir() || n.isDir()) {
		w.remove(name)
	}
	w.logf("source: write %s, a %v", name, n)
	w.write(filepath.Join(w.sourceDir, name), n)
	w.source[name] = n
}

// save replaces a file of the source by a rename, so that no reader sees a part of it.
func (w *world) save(name string, n node) {
	w.logf("source: save %s, a %v", name, n)
	temporary := filepath.Join(w.home, "saved")
	w.write(temporary, n)
	check.NoError(w.t, os.Rename(temporary, filepath.Join(w.sourceDir, name)))
	w.source[name] = n
}

func (w *world) remove(top string) {
	w.logf("source: delete %s", top)
	check.NoError(w.t, os.RemoveAll(filepath.Join(w.sourceDir, top)))
	maps.DeleteFunc(w.source, func(name string, _ node) bool { return within(name, top) })
}

func (w *world) rename(from, to string) {
	if within(from, to) || within(to, from) {
		return
	}
	if old, exists := w.source[to]; exists && (old.isDir() || w.source[from].isDir()) {
		w.remove(to)
	}
	w.logf("source: rename %s to %s", from, to)
	check.NoError(w.t, os.Rename(filepath.Join(w.sourceDir, from), filepath.Join(w.sourceDir, to)))
	for _, name := range names(w.source) {
		if within(name, from) {
			w.source[to+strings.TrimPrefix(name, from)] = w.source[name]
			delete(w.source, name)
		}
	}
}

// swap exchanges the names of two entries of the source.
func (w *world) swap(a, b string) {
	if within(a, b) || within(b, a) {
		return
	}
	w.logf("source: swap %s and %s", a, b)
	temporary := filepath.Join(w.home, "swapped")
	check.NoError(w.t, os.Rename(filepath.Join(w.sourceDir, a), temporary))
	check.NoError(w.t, os.Rename(filepath.Join(w.sourceDir, b), filepath.Join(w.sourceDir, a)))
	check.NoError(w.t, os.Rename(temporary, filepath.Join(w.sourceDir, b)))
	swapped := tree{}
	for name, n := range w.source {
		switch {
		case within(name, a):
			name = b + strings.TrimPrefix(name, a)
		case within(name, b):
			name = a + strings.TrimPrefix(name, b)
		}
		swapped[name] = n
	}
	w.source = swapped
}

// rotate does to a file of the source what logrotate does: it keeps two old versions.
func (w *world) rotate(name string, n node) {
	name = strings.TrimSuffix(strings.TrimSuffix(name, ".1"), ".2")
	for _, move := range [][2]string{{name + ".1", name + ".2"}, {name, name + ".1"}} {
		if _, exists := w.source[move[0]]; exists {
			w.rename(move[0], move[1])
		}
	}
	w.put(name, n)
}

// moveInSource renames a directory, swaps two names, or rotates a log.
func (w *world) moveInSource() {
	rng := w.sourceRand
	files, dirs := filter(w.source, false), filter(w.source, true)
	all := slices.Concat(files, files, dirs)
	switch n := rng.IntN(3); {
	case n == 0 && len(dirs) > 0:
		w.rename(pick(rng, dirs), w.randomName(rng, w.source))
	case n == 1 && len(all) > 0:
		w.swap(pick(rng, all), pick(rng, all))
	default:
		w.rotate(cmp.Or(pick(rng, files), "log"), w.newFile(rng))
	}
}

func (w *world) chmod(name string, mode fs.FileMode) {
	w.simulation.awaitNewTimestamp()
	w.source[name] = node{w.source[name].content, mode}
	w.logf("source: chmod %s, now a %v", name, w.source[name])
	check.NoError(w.t, os.Chmod(filepath.Join(w.sourceDir, name), mode))
}

// changeSource makes one random change. If the source has nothing to apply it to, it creates a file instead.
func (w *world) changeSource() {
	rng := w.sourceRand
	file, dir := pick(rng, filter(w.source, false)), pick(rng, filter(w.source, true))
	some := pick(rng, []string{file, file, dir})
	fresh := w.randomName(rng, w.source)
	theirs := pick(rng, w.userNames)
	newFile, newDir := w.newEntry(rng), node{directory, pick(rng, dirModes)}
	switch n := rng.IntN(19); {
	case n >= 16:
		w.moveInSource()
	case n < 2:
		w.put(fresh, newDir)
	case n == 2 && file != "":
		w.put(file, newFile)
	case n == 3 && file != "":
		w.save(file, newFile)
	case n == 4 && w.source[file].hasLabel():
		w.source[file] = w.writeUnnoticed(filepath.Join(w.sourceDir, file), w.source[file])
		w.logf("source: keep the size and time of %s, now a %v", file, w.source[file])
	case (n == 5 || n == 6) && some != "":
		w.rename(some, fresh)
	case (n == 7 || n == 8) && some != "":
		w.remove(some)
	case n == 9 && file != "":
		w.put(file, newDir)
		if rng.IntN(3) > 0 {
			w.put(path.Join(file, pick(rng, w.segments())), newFile)
		}
	case n == 10 && dir != "":
		w.put(dir, newFile)
	case n == 11 && some != "" && !w.source[some].isLink():
		mode := pick(rng, fileModes)
		if w.source[some].isDir() {
			mode = newDir.mode
		}
		w.chmod(some, mode)
	case n == 12 && theirs != "" && (path.Dir(theirs) == "." || w.source[path.Dir(theirs)].isDir()):
		w.put(theirs, pick(rng, []node{newFile, w.userNodes[theirs]}))
	default:
		w.put(fresh, newFile)
	}
}

// userWrite writes to the destination, unless that would change the kind of an entry.
func (w *world) userWrite(name string, n node) {
	if w.archive && !w.isTrack && hosttest.Mode(w.destDir) == hosttest.Gone {
		return // A top directory of the user would accept no links.
	}
	if n.isLink() {
		n.mode = fs.ModePerm
	}
	if parent := path.Dir(name); parent != "." {
		if _, exists := w.dest[parent]; !exists {
			w.userWrite(parent, node{directory, 0o755})
		}
		if !w.dest[parent].isDir() {
			return
		}
	}
	if old, exists := w.dest[name]; exists && (old.isDir() || n.isDir()) {
		return
	}
	check.NoError(w.t, os.MkdirAll(w.destDir, 0o755))
	w.write(filepath.Join(w.destDir, name), n)
	w.noteUserWrite(name, n)
}

func (w *world) noteUserWrite(name string, n node) {
	w.userWrites(name, n)
	w.logf("user: write %s, a %v, which is %s", name, n, w.dest[name].owner)
	if !asideSuffix.MatchString(name) {
		w.userNames = append(w.userNames, name)
		w.userNodes[name] = n
	}
}

func (w *world) userRemove(top string) {
	w.logf("user: delete %s", top)
	check.NoError(w.t, os.RemoveAll(filepath.Join(w.destDir, top)))
	maps.DeleteFunc(w.dest, func(name string, _ entry) bool { return within(name, top) })
}

// changeDest makes one random change as the user. No command may be writing to the destination.
func (w *world) changeDest() {
	rng := w.userRand
	dest := tree{}
	for name, e := range w.dest {
		dest[name] = e.node
	}
	file, some := pick(rng, filter(dest, false)), pick(rng, names(dest))
	fresh := w.randomName(rng, dest)
	current, past := pick(rng, filter(w.source, false)), pick(rng, filter(w.past, false))
	newFile := w.newEntry(rng)
	switch n := rng.IntN(11); {
	case n < 2:
		w.userWrite(pick(rng, append(filter(w.source, true), fresh)), node{directory, pick(rng, dirModes)})
	case n == 9 && file != "":
		w.userWrite(file, node{newFile.content, dest[file].mode})
	case n == 2 && dest[file].hasLabel():
		w.noteUserWrite(file, w.writeUnnoticed(filepath.Join(w.destDir, file), dest[file]))
	case n == 3 && some != "":
		w.userRemove(some)
	case (n == 4 || n == 5) && current != "":
		w.userWrite(current, node{pick(rng, []node{newFile, w.source[current], w.source[current]}).content, newFile.mode})
	case (n == 6 || n == 7) && past != "":
		w.userWrite(past, pick(rng, []node{newFile, w.past[past]}))
	case n == 8:
		w.userWrite(path.Join(path.Dir(fresh), "mine"), newFile)
	default:
		w.userWrite(fresh, newFile)
	}
}

// touchCopies changes the modification times of the copies, as a restore from tar does by rounding them.
// The source then changes the modes of some of those files.
func (w *world) touchCopies() {
	w.logf("user: touch the copies")
	for _, name := range names(w.dest) {
		if e := w.dest[name]; e.owner == command && !e.isDir() && !e.isLink() {
			path := filepath.Join(w.destDir, name)
			check.NoError(w.t, os.Chtimes(path, time.Time{}, check.Must(os.Stat(path)).ModTime().Truncate(time.Second)))
		}
	}
	for _, name := range names(w.source) {
		if mode := pick(w.sourceRand, fileModes); !w.source[name].isDir() && !w.source[name].isLink() {
			w.chmod(name, mode)
		}
	}
}

// removeObstacles deletes what is in the way, as the error messages ask the user to.
func (w *world) removeObstacles() {
	found := w.obstacles(w.dest)
	for _, name := range names(found) {
		for _, obstacle := range found[name] {
			w.userRemove(obstacle)
		}
	}
}
