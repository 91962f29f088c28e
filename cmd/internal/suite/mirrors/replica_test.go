//go:build long && unix

package mirrors

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A replica is the model of one copy of a standing mirror.
type replica struct {
	*world
	name, dir string
	isAdopted bool
	receiver  *process // nil for track

	made     map[string]*work  // the user's files and links, by their unique content
	userDirs map[string]bool   // the directories that the user has created
	touched  map[string]string // for each name that need not follow yet, what the source had when the user touched it
}

// A work is something that the user has written.
type work struct {
	name      string
	isEdit    bool // the source had had a file of that name
	since     int  // the length of the steps at that time
	mayBeGone bool // a receiver may have overwritten it without reporting that
}

func newReplica(w *world, name string, isAdopted bool) *replica {
	r := &replica{world: w, name: name, dir: filepath.Join(w.home, name), isAdopted: isAdopted}
	r.made, r.userDirs, r.touched = map[string]*work{}, map[string]bool{}, map[string]string{}
	if !w.isTrack {
		r.dir = filepath.Join(r.dir, "src")
	}
	return r
}

func (r *replica) startReceiver() {
	if r.isTrack {
		return
	}
	args := []string{"receive", r.name, "--name", r.name, "--archive", "--json", flagIf("--overwrite", r.overwrite)}
	if r.isAdopted {
		args = append(args, "--adopt", "src")
	}
	r.receiver = r.start(clitest.OnLoopback(r.port, args...)...)
	r.await(r.receiver, r.receiver.ready)
}

// use makes one random change as the user, who prefers the names that the source uses.
func (r *replica) use() {
	rng, seen := r.userRand, r.readDir(r.dir)
	delete(seen, anchor)
	delete(seen, sentinel)
	file, some, fresh := pick(rng, filter(seen, false)), pick(rng, names(seen)), r.randomName(rng, seen)
	_, isTaken := seen[fresh]
	switch n := rng.IntN(8); {
	case n < 3 && file != "":
		r.userPut(file, seen, node{r.newLabel(), 0o644})
	case n == 3 && some != "":
		r.logf("user of %s: delete %s", r.name, some)
		r.touch(some, seen)
		check.NoError(r.t, os.RemoveAll(filepath.Join(r.dir, some)))
	case n < 6 && !isTaken:
		r.userPut(fresh, seen, pick(rng, []node{{directory, 0o755}, {r.newLabel(), 0o644}}))
	default:
		cache := path.Join(path.Dir(fresh), "__pycache__")
		if !seen[cache].isDir() {
			r.userPut(cache, seen, node{directory, 0o755})
		}
		label := r.newLabel()
		r.userPut(path.Join(cache, label), seen, pick(rng, []node{{label, 0o644}, linkTo(label)}))
	}
}

func (r *replica) userPut(name string, seen tree, n node) {
	r.logf("user of %s: write %s, a %v", r.name, name, n)
	r.touch(name, seen)
	r.write(filepath.Join(r.dir, name), n)
	if n.isDir() {
		r.userDirs[name] = true
		return
	}
	_, hadFile := r.past[name]
	_, exists := seen[name]
	r.made[n.content] = &work{name: name, isEdit: hadFile || exists, since: len(r.steps.String())}
	if !strings.Contains(name, "__pycache__") && !asideSuffix.MatchString(name) { // The source may take that name later.
		r.userNames = append(r.userNames, name)
		r.userNodes[name] = pick(r.userRand, []node{{directory, 0o755}, linkTo("a")})
	}
}

// touch notes that the user is about to replace or remove an entry.
func (r *replica) touch(top string, seen tree) {
	for _, name := range slices.Concat(names(seen), names(r.source), []string{top}) {
		if within(name, top) {
			delete(r.made, seen[name].content)
		}
		if within(name, top) || within(top, name) {
			r.touched[name] = r.source[name].content
		}
	}
}

// noteRestart notes that either end is restarted, so that everything must follow again.
func (r *replica) noteRestart() {
	clear(r.touched)
	for _, w := range r.made {
		isFile := func(n node) bool { return n.mode != 0 && !n.isDir() && !n.isLink() }
		w.mayBeGone = w.mayBeGone || (r.receiver != nil && r.receiver.hasEnded() && (isFile(r.source[w.name]) || isFile(r.past[w.name])))
	}
}

func (r *replica) isUsers(name string, seen tree) bool {
	return r.made[seen[name].content] != nil || (seen[name].isDir() && r.userDirs[name])
}

// isBlocked reports whether something of the user's keeps an entry of the source from being copied.
func (r *replica) isBlocked(name string, seen tree) bool {
	if r.overwrite || r.isTrack {
		return false
	}
	return slices.ContainsFunc(names(seen), func(other string) bool {
		switch want, has := r.source[name], seen[other]; {
		case !r.isUsers(other, seen):
			return false
		case other == name:
			return !want.isDir() || !has.isDir()
		case within(name, other):
			return !has.isDir()
		default:
			return within(other, name) && !want.isDir()
		}
	})
}

// isNeeded reports whether an entry has the content of a file that is blocked, so that it must stay for now.
func (r *replica) isNeeded(name string, seen tree) bool {
	return !seen[name].isDir() && slices.ContainsFunc(holders(r.source, seen[name]), func(wanted string) bool { return r.isBlocked(wanted, seen) })
}

// staysPrivate reports whether a directory has fewer permissions than its source, for a reason: it contains
// something that is not the sender's copy of the source.
func (r *replica) staysPrivate(dir string, seen tree) bool {
	differs := func(name string) bool {
		return name != dir && within(name, dir) && (seen[name].content != r.source[name].content || r.made[seen[name].content] != nil)
	}
	return seen[dir].isDir() && seen[dir].mode&^r.copyMode(r.source[dir]) == 0 && slices.ContainsFunc(names(seen), differs)
}

func (r *replica) isSetAside(name string) bool {
	return strings.Contains(name, ".changed-")
}

func (r *replica) isTouched(name string) bool {
	was, isTouched := r.touched[name]
	return isTouched && was == r.source[name].content
}

// settled returns the entries whose state the model decides. The mode of a directory that may be the user's, or
// may contain the user's files from before an adoption, is left out.
func (r *replica) settled(seen tree) tree {
	settled := tree{}
	for name, n := range seen {
		if n.isDir() && (r.userDirs[name] || r.isAdopted) {
			n.mode = 0
		} else if r.isAdopted {
			n.mode = r.copyMode(n) // An adopted file stays read-only, and keeps what the umask would withhold.
		}
		if !r.isTouched(name) && !r.isSetAside(name) {
			settled[name] = n
		}
	}
	return settled
}

// differences describes what the commands have yet to do.
func (r *replica) differences() (wrong []string) {
	seen := r.readDir(r.dir)
	settled := r.settled(seen)
	for _, name := range names(r.source) {
		want := r.source[name]
		switch has, exists := settled[name]; {
		case r.isTouched(name) || r.isBlocked(name, seen):
		case !exists:
			wrong = append(wrong, fmt.Sprintf("no copy: %s, a %v", name, want))
		case want.isDir() && r.staysPrivate(name, seen):
		case has.content != want.content || (has.mode != 0 && has.mode != r.copyMode(want)):
			wrong = append(wrong, fmt.Sprintf("wrong copy: %s is a %v, and the source has a %v", name, has, want))
		}
	}
	for _, name := range names(settled) {
		_, isInSource := r.source[name]
		mustStay := func(other string) bool {
			isObstacle := within(name, other) && r.source[other] != (node{}) && r.isBlocked(other, seen)
			return isObstacle || (within(other, name) && (r.isUsers(other, seen) || r.isTouched(other) || r.isNeeded(other, seen)))
		}
		if !isInSource && !slices.ContainsFunc(names(seen), mustStay) {
			wrong = append(wrong, fmt.Sprintf("not deleted: %s, a %v", name, seen[name]))
		}
	}
	return wrong
}

// losses describes what the user has written, and is neither in the copy nor set aside.
func (r *replica) losses() (wrong []string) {
	missing := maps.Clone(r.made)
	for _, dir := range []string{r.dir, filepath.Join(r.home, r.name, ".filemq", "aside")} {
		for _, n := range r.readDir(dir) {
			delete(missing, n.content)
		}
	}
	for content, w := range missing {
		if r.overwrite && w.isEdit && (w.mayBeGone || r.hasDeliveredFile(w)) {
			delete(r.made, content)
		} else {
			wrong = append(wrong, fmt.Sprintf("lost: %s, the user's %q", w.name, content))
		}
	}
	return wrong
}

// hasDeliveredFile reports whether the receiver has stored a regular file in the place of w.
func (r *replica) hasDeliveredFile(w *work) bool {
	path := fmt.Sprintf(`"path":%q`, path.Join(r.name, "src", w.name))
	for line := range strings.Lines(r.steps.String()[w.since:]) {
		if strings.Contains(line, `"DELIVERED"`) && strings.Contains(line, path) && !strings.Contains(line, `"link":true`) {
			return true
		}
	}
	return false
}
