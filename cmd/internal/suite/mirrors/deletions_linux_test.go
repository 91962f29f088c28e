//go:build long

package mirrors

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestDeletionsMatchModel(t *testing.T) {
	probe := exec.Command("true")
	host{Name: "probe", Mounts: [][2]string{{t.TempDir(), t.TempDir()}}}.enclose(probe)
	if err := probe.Run(); err != nil {
		t.Skip("needs user namespaces: ", err)
	}
	choose := func(rng *rand.Rand) settings {
		return settings{isTrack: rng.IntN(2) == 0, preserve: true, archive: true}
	}
	eachSeed(t, choose, (*world).playMirrors)
	for name, seed := range map[string]uint64{"an unreadable directory replaces a file": 213, "the journal is another source's": 387} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newWorld(t, seed, choose).playMirrors()
		})
	}
}

// A sender has a source on one disk, with a second disk mounted at "disk". The senders share that directory and
// "shared". All their other names, and the contents of their files, begin with the name of their author.
type sender struct {
	*world
	name  string
	files tree // on both disks
	// isGuest means that its mirror is refused, because the other sender has been first.
	isGuest bool

	// These apply to one run.
	unknown  string // a directory that is unreadable or unmounted, or ""; "." for the whole source
	excluded string // a segment, or ""
}

func (w *world) playMirrors() {
	ann, bob := w.newSender("ann"), w.newSender("bob")
	bob.isGuest = true
	for round, s := range []*sender{ann, bob, ann, ann, pick(w.runRand, []*sender{ann, bob}), ann} {
		for range 4 {
			s.change()
		}
		if round > 1 {
			w.useCopy()
		}
		if s.isGuest {
			s.runRefused()
		}
		if !s.isGuest || !w.isTrack { // To track, all copies are one sender's.
			s.run(round > 1 && !s.isGuest)
		}
	}
}

func (w *world) newSender(name string) *sender {
	s := &sender{world: w, name: name, files: tree{}}
	for _, dir := range []string{"src", "first/disk", "second"} {
		check.NoError(w.t, os.MkdirAll(filepath.Join(w.home, name, dir), 0o755))
	}
	s.create(name+"-anchor", false)
	for range 6 {
		s.create(s.pickName(), false)
	}
	return s
}

// path returns where the test finds a name of the source.
func (s *sender) path(name string) string {
	if within(name, "disk") {
		return filepath.Join(s.home, s.name, "second", strings.TrimPrefix(name, "disk"))
	}
	return filepath.Join(s.home, s.name, "first", name)
}

func (s *sender) segment() string { return fmt.Sprint(s.name, s.sourceRand.IntN(3)) }

func (s *sender) pickName() string {
	name := pick(s.sourceRand, []string{".", "shared", "disk"})
	for range 1 + s.sourceRand.IntN(2) {
		name = path.Join(name, s.segment())
	}
	return name
}

func (s *sender) delete(top string) {
	check.NoError(s.t, os.RemoveAll(s.path(top)))
	maps.DeleteFunc(s.files, func(name string, _ node) bool { return within(name, top) })
}

func (s *sender) create(name string, isDir bool) {
	if dir := path.Dir(name); dir != "." && !s.files[dir].isDir() {
		s.create(dir, true)
	}
	s.delete(name)
	s.versions++
	s.files[name] = node{content: fmt.Sprint(s.name, " ", s.versions)}
	if isDir {
		s.files[name] = node{content: directory}
		check.NoError(s.t, os.Mkdir(s.path(name), 0o755))
	} else {
		hosttest.WriteFile(s.t, s.path(name), s.files[name].content)
	}
	s.logf("%s: create %s, a %v", s.name, name, s.files[name])
}

func (s *sender) change() {
	name := pick(s.sourceRand, names(s.files))
	if choice := s.sourceRand.IntN(6); choice < 3 || name == "disk" || name == s.name+"-anchor" {
		s.create(s.pickName(), choice == 0)
		return
	}
	s.logf("%s: delete %s", s.name, name)
	s.delete(name)
}

// useCopy modifies a copy, or adds a file or directory of the user.
func (w *world) useCopy() {
	seen := w.read()
	name := pick(w.userRand, names(seen))
	w.versions++
	label := fmt.Sprint("user", w.versions)
	if seen[name].isDir() {
		name = path.Join(name, label)
	}
	w.logf("user: write %s", name)
	if _, exists := seen[name]; !exists && w.userRand.IntN(2) == 0 {
		hosttest.Mkdir(w.t, filepath.Join(w.destDir, name), 0o755)
	} else {
		hosttest.WriteFile(w.t, filepath.Join(w.destDir, name), label)
	}
}

// chooseTrouble prepares the circumstances of a run, and reports whether they make it fail.
func (s *sender) chooseTrouble(h *host) (mustFail bool) {
	switch s.runRand.IntN(8) {
	case 0:
		s.unknown = "."
		h.Mounts = nil
		return true
	case 1:
		s.unknown = "disk"
		h.Mounts = h.Mounts[:1]
	case 2:
		if s.unknown = pick(s.runRand, filter(s.files, true)); s.unknown != "" {
			hosttest.Chmod(s.t, s.path(s.unknown), pick(s.runRand, []os.FileMode{0, 0o100}))
			return true
		}
	case 3:
		s.excluded = s.segment()
	case 4:
		s.logf("cleared the cache")
		check.NoError(s.t, os.RemoveAll(filepath.Join(s.home, "cache")))
		check.NoError(s.t, os.RemoveAll(filepath.Join(s.destDir, ".filemq", "source")))
	}
	return false
}

func (s *sender) launch(h host, flag string) *process {
	args := []string{"track", s.name + "/src", "dst", "--once"}
	if !s.isTrack {
		s.startReceiver()
		to := pick(s.runRand, []string{"--expect=r", "--to=r", "--stay=false"})
		args = clitest.OnLoopback(s.port, "publish", s.name+"/src", "--name", s.name, "--wait", timeout.String(), to)
	}
	if s.excluded != "" {
		args = append(args, "--exclude", s.excluded)
	}
	s.prepare = func(cmd *exec.Cmd) {
		cmd.Env = append(cmd.Env, hosttest.HomeEnv(filepath.Join(s.home, s.name))...)
		cmd.Env = append(cmd.Env, "XDG_CACHE_HOME="+filepath.Join(s.home, "cache"))
		h.enclose(cmd)
	}
	defer func() { s.prepare = nil }()
	return s.start(append(args, flag)...)
}

func (s *sender) host() host {
	src := filepath.Join(s.home, s.name, "src")
	return host{s.name, [][2]string{{s.path("."), src}, {s.path("disk"), src + "/disk"}}}
}

// runRefused runs a mirror of a directory that another one feeds.
func (s *sender) runRefused() {
	before := s.read()
	p := s.launch(s.host(), "--mirror")
	s.await(p, nil)
	check.Equal(s.t, "the exit code of a second mirror", p.exitCode, 1)
	check.Equal(s.t, "a second mirror has left the copy unchanged", maps.Equal(s.read(), before), true)
}

// run runs the mirror or, for a guest, publish --archive.
func (s *sender) run(hasTrouble bool) {
	h := s.host()
	s.unknown = ""
	s.excluded = ""
	mustFail := hasTrouble && s.chooseTrouble(&h)
	defer hosttest.Chmod(s.t, s.path(s.unknown), 0o755)
	s.logf("unknown: %q, mounted disks: %d", s.unknown, len(h.Mounts))

	before := s.read()
	obstacles := s.obstaclesIn(before)
	p := s.launch(h, map[bool]string{false: "--mirror", true: "--archive"}[s.isGuest])
	isKilled := len(obstacles) > 0 || (hasTrouble && s.runRand.IntN(4) == 0)
	if len(obstacles) > 0 { // The command would retry for a while.
		select {
		case <-p.ended:
		case <-time.After(3 * time.Second):
		}
	}
	if isKilled {
		s.awaitMoment(p)
		s.killReceiver()
		p.kill()
	}
	s.await(p, nil)
	after := s.read()
	s.reject("after a run", s.losses(before, after))
	for _, name := range obstacles {
		if err := os.RemoveAll(filepath.Join(s.destDir, name)); !errors.Is(err, syscall.ENOTDIR) {
			check.NoError(s.t, err)
		}
	}
	if !isKilled {
		check.Equal(s.t, "the exit code", p.exitCode, map[bool]int{true: 1}[mustFail])
		s.reject("after a whole run", s.differences(after))
	}
}

// sees reports whether this run can tell what the source has under a name.
func (s *sender) sees(name string) bool {
	return s.unknown != "." && !within(name, s.unknown) && !slices.Contains(strings.Split(name, "/"), s.excluded)
}

// mayRemove reports whether an entry of the destination is an outdated copy from this sender.
func (s *sender) mayRemove(name string, n node) bool {
	author := n.content
	if n.isDir() {
		author = path.Base(name)
	}
	return strings.HasPrefix(author, s.name) && !strings.Contains(name, ".changed-") && s.sees(name) && s.files[name].content != n.content
}

// obstaclesIn returns the entries that must stay, although the source needs their place.
func (s *sender) obstaclesIn(dest tree) (obstacles []string) {
	for name, n := range s.files {
		for other, has := range dest {
			isInTheWay := (other == name && has.content != n.content) || (!n.isDir() && strings.HasPrefix(other, name+"/"))
			isRenamed := s.isTrack && s.sees(other)
			if isInTheWay && !isRenamed && (s.sees(name) || name == s.unknown) && !s.mayRemove(other, has) {
				obstacles = append(obstacles, other)
			}
		}
	}
	return obstacles
}

func (s *sender) losses(before, after tree) (wrong []string) {
	for name, n := range before {
		isKept := slices.ContainsFunc(names(after), func(now string) bool {
			return isRenamed(name, now) && after[now].content == n.content
		})
		isUnused := name == "shared" && !s.files[name].isDir() // Its entries are checked themselves.
		if !isKept && !isUnused && !s.mayRemove(name, n) {
			wrong = append(wrong, fmt.Sprintf("lost: %s, a %v", name, n))
		}
	}
	return wrong
}

func (s *sender) differences(dest tree) (wrong []string) {
	for name, n := range s.files {
		if s.sees(name) && dest[name].content != n.content {
			wrong = append(wrong, fmt.Sprintf("no copy: %s, a %v", name, n))
		}
	}
	for name, n := range dest {
		hasEntries := slices.ContainsFunc(names(dest), func(inner string) bool { return path.Dir(inner) == name })
		if s.mayRemove(name, n) && !hasEntries && !s.isGuest {
			wrong = append(wrong, fmt.Sprintf("not deleted: %s, a %v", name, n))
		}
	}
	return wrong
}
