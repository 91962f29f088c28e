//go:build long && unix

package mirrors

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// sentinel is a file of the source whose arrival shows that the commands have handled what came before.
const sentinel = "sentinel"

func TestStandingMirrorsMatchModel(t *testing.T) {
	play := func(w *world) { (&standing{world: w}).play() }
	eachSeed(t, chooseStanding, play)
	t.Run("the receiver restarts during the first update of an adopted file", func(t *testing.T) {
		long.Only(t)
		t.Parallel()
		play(newWorld(t, 58, chooseStanding))
	})
}

func chooseStanding(rng *rand.Rand) settings {
	isTrack := rng.IntN(3) == 0
	return settings{isTrack: isTrack, preserve: true, archive: true, overwrite: !isTrack && rng.IntN(4) > 0}
}

// standing is a world whose commands keep running.
type standing struct {
	*world
	sender   *process
	replicas []*replica
}

func (s *standing) play() {
	s.put(anchor, s.newFile(s.sourceRand))
	for range 8 {
		s.changeSource()
	}
	if isSlow := s.faultRand.IntN(4) == 0; isSlow && s.simulation == nil && canSlowDown() {
		s.logf("the disks are slow")
		s.prepare = func(cmd *exec.Cmd) { slowDown(cmd, renames, "delay_enter=100ms") }
	}
	s.join("first", s.runRand.IntN(2) == 0)
	s.sender = s.startMirror(true)
	if s.runRand.IntN(3) == 0 { // perhaps during the adoption
		s.restart()
	}
	s.awaitSentinel()
	for round := range rounds {
		for range s.runRand.IntN(4) {
			pick(s.userRand, s.replicas).use()
		}
		s.changeInBurst()
		if !s.isTrack && round == rounds/2 {
			s.join("late", false)
		}
		if s.faultRand.IntN(2) == 0 {
			s.changeAndUndo()
		}
		s.awaitReplicas()
		s.awaitSentinel()
		if s.runRand.IntN(4) == 0 {
			s.openPrivateDirectory()
		}
		if s.faultRand.IntN(4) == 0 {
			s.renameDirectory()
		}
	}
	if s.simulation != nil {
		<-time.After(auditTime)
		s.awaitReplicas()
	}
	s.compareWithSingleRun()
	if !s.isTrack {
		s.compareWithCheck()
	}
}

// join adds a copy. If it is to be adopted, it begins as the user's copy of the source, with more in it.
func (s *standing) join(name string, isAdopted bool) {
	r := newReplica(s.world, name, isAdopted)
	s.replicas = append(s.replicas, r)
	if isAdopted {
		check.NoError(s.t, os.MkdirAll(r.dir, 0o755))
		for _, name := range names(s.source) {
			s.write(filepath.Join(r.dir, name), s.source[name])
		}
		isVisibleFile := func(name string) bool { return name != anchor && !s.source[name].isDir() && !treeentry.IsHidden(name) }
		if slices.ContainsFunc(names(s.source), isVisibleFile) { // Otherwise, the source might not have most of its files.
			r.use()
		}
	}
	r.startReceiver()
}

func (s *standing) startMirror(keepsRunning bool) *process {
	if s.isTrack {
		return s.start("track", "src", "first", "--mirror", "--log-level=info", flagIf("--once", !keepsRunning), flagIf("--adopt", s.replicas[0].isAdopted))
	}
	return s.start(clitest.OnLoopback(s.port, "publish", "src", "--name=p", "--mirror", "--log-level=info", flagIf("--stay", keepsRunning),
		"--wait", timeout.String())...)
}

// restart kills the sender or a receiver while it may be at work, and starts it again.
func (s *standing) restart() {
	s.pause()
	if r := pick(s.runRand, s.replicas); !s.isTrack && s.runRand.IntN(2) == 0 {
		s.logf("killed the receiver %s", r.name)
		r.receiver.kill()
		r.noteRestart()
		r.startReceiver()
		return
	}
	s.killSender()
	s.sender = s.startMirror(true)
}

func (s *standing) killSender() {
	s.logf("killed the sender")
	s.sender.kill()
	for _, r := range s.replicas {
		r.noteRestart()
	}
}

// pause waits for 0.2 ms to 300 ms.
func (s *standing) pause() { <-time.After(time.Duration(200e3 * math.Pow(1500, s.runRand.Float64()))) }

// changeInBurst changes the source a few times, with pauses in which a command may or may not notice.
func (s *standing) changeInBurst() {
	for range 1 + s.runRand.IntN(6) {
		maps.Copy(s.past, s.source)
		s.changeSource()
		switch s.runRand.IntN(12) {
		case 0:
			s.restart()
		case 1, 2, 3:
			<-time.After(time.Duration(s.runRand.IntN(1500)) * time.Millisecond)
		default:
			s.pause()
		}
	}
	maps.Copy(s.past, s.source)
}

// changeAndUndo changes the source, and soon restores it, as git does when it checks out another branch and returns.
// The sender may be killed in between, while a receiver is still writing.
func (s *standing) changeAndUndo() {
	before, sourceRand := maps.Clone(s.source), s.sourceRand
	s.sourceRand = s.faultRand
	for range 1 + s.faultRand.IntN(8) {
		s.changeSource()
		maps.Copy(s.past, s.source)
	}
	s.sourceRand = sourceRand
	<-time.After(time.Duration(s.faultRand.IntN(1500)) * time.Millisecond)
	isKilled := s.faultRand.IntN(3) == 0
	if isKilled {
		s.killSender()
	}
	s.logf("source: undo")
	for _, name := range names(s.source) {
		if n, exists := s.source[name]; exists && (before[name] == node{} || before[name].isDir() != n.isDir()) {
			s.remove(name)
		}
	}
	for _, name := range names(before) {
		switch is, was := s.source[name], before[name]; {
		case is == was:
		case is.content == was.content && is.mode != 0:
			s.chmod(name, was.mode)
		default:
			s.put(name, was)
		}
	}
	maps.Copy(s.past, s.source)
	if isKilled {
		s.sender = s.startMirror(true)
	}
}

// openPrivateDirectory removes a file from a private directory, and then gives others access to that directory.
// No copy may expose the file in between.
func (s *standing) openPrivateDirectory() {
	dir := "private-" + s.newLabel()
	secret := path.Join(dir, "secret")
	s.put(dir, node{directory, 0o700})
	s.put(secret, node{s.newLabel(), 0o644})
	if s.sourceRand.IntN(2) == 0 {
		s.put(path.Join(dir, "public"), node{s.newLabel(), 0o644})
	}
	maps.Copy(s.past, s.source)
	s.awaitSentinel()

	if s.sourceRand.IntN(2) == 0 {
		s.remove(secret)
	} else {
		s.rename(secret, "moved-"+s.newLabel())
	}
	s.pause()
	s.chmod(dir, 0o755)
	s.awaitReplicas(func(r *replica) {
		info, err := os.Stat(filepath.Join(r.dir, dir))
		if err == nil && info.Mode().Perm() != 0o700 && s.exposes(filepath.Join(r.dir, secret)) {
			s.t.Fatalf("in %s, others can read %s", r.name, secret)
		}
	})
}

// renameDirectory renames a directory that each copy has. Its files must always be under one of their names.
func (s *standing) renameDirectory() {
	from, to := "from-"+s.newLabel(), "to-"+s.newLabel()
	s.put(from, node{directory, 0o755})
	for _, name := range s.segments() {
		s.put(path.Join(from, name), node{s.newLabel(), 0o644})
	}
	maps.Copy(s.past, s.source)
	s.awaitSentinel()

	s.rename(from, to)
	maps.Copy(s.past, s.source)
	s.awaitReplicas(func(r *replica) {
		for _, name := range s.segments() { // The old name comes first, because a file moves from it.
			if hosttest.Mode(filepath.Join(r.dir, from, name)) == hosttest.Gone && hosttest.Mode(filepath.Join(r.dir, to, name)) == hosttest.Gone {
				s.t.Fatalf("in %s, %s is under neither name", r.name, path.Join(to, name))
			}
		}
	})
}

func (s *standing) awaitSentinel() {
	s.save(sentinel, node{s.newLabel(), 0o644})
	s.awaitReplicas()
}

// awaitReplicas waits until each copy has followed the source, without losing anything. Meanwhile, it repeats the checks.
func (s *standing) awaitReplicas(checks ...func(*replica)) {
	began := time.Now()
	for _, r := range s.replicas {
		for {
			for _, verify := range checks {
				verify(r)
			}
			wrong := append(r.differences(), r.losses()...) // The line that explains a loss may be late.
			if len(wrong) == 0 {
				break
			}
			if s.sender.hasEnded() || time.Since(began) > s.simulation.patience() {
				s.reject("in "+r.name, wrong)
			}
			<-time.After(max(poll, time.Since(began)/20))
		}
	}
}

// compareWithSingleRun checks that a single run changes only what the running commands were free to leave.
func (s *standing) compareWithSingleRun() {
	s.sender.kill()
	var before []tree
	isBlocked := false
	for _, r := range s.replicas {
		seen := s.readDir(r.dir)
		before = append(before, r.settled(seen))
		isBlocked = isBlocked || slices.ContainsFunc(names(s.source), func(name string) bool { return r.isBlocked(name, seen) })
	}
	if isBlocked { // The run would fail, and retry for a while.
		return
	}
	p := s.startMirror(false)
	s.await(p, nil)
	check.Equal(s.t, "the exit code of a single run", p.exitCode, 0)
	for i, r := range s.replicas {
		after := r.settled(s.readDir(r.dir))
		for _, name := range slices.Concat(names(before[i]), names(after)) {
			if was, is := before[i][name], after[name]; was != is {
				s.t.Fatalf("in %s, a single run has changed %s from a %v to a %v", r.name, name, was, is)
			}
		}
		r.noteRestart()
	}
	s.sender = p
	s.awaitReplicas()
}

func flagIf(flag string, isSet bool) string { return fmt.Sprint(flag, "=", isSet) }
