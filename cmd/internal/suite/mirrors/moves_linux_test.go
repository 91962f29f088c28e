//go:build long

package mirrors

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const (
	// bookkeeping is the free space, in bytes, that is enough for the records of a run.
	bookkeeping = 64 << 10
	pageSize    = 4 << 10
)

func TestMovesMatchModel(t *testing.T) {
	choose := func(rng *rand.Rand) settings {
		return settings{isTrack: rng.IntN(2) == 0, preserve: true, archive: true}
	}
	eachSeed(t, choose, func(w *world) { (&moves{world: w}).play() })
}

// moves is a world in which the content of a mirror changes its names, and the copy is on a small disk.
type moves struct {
	*world
	ballast string // a file that fills the disk; "" if no disk can be mounted
}

func (m *moves) play() {
	m.mountDisk()
	m.put(anchor, m.newFile(m.sourceRand))
	for _, dir := range m.segments()[:2] {
		m.put(dir, node{directory, 0o755})
		for _, name := range m.segments() {
			m.put(path.Join(dir, name), node{m.newLabel() + strings.Repeat("x", m.sourceRand.IntN(200<<10)), 0o644})
		}
	}
	m.complete()
	for range rounds {
		for range 1 + m.runRand.IntN(3) {
			m.moveInSource()
		}
		if m.runRand.IntN(2) == 0 {
			m.changeSource()
		}
		switch n := m.faultRand.IntN(3); {
		case n == 0 && m.ballast != "":
			m.runOnFullDisk()
		case n == 1:
			m.runAndKill()
		}
		m.complete()
	}
}

func (m *moves) mountDisk() {
	disk := filepath.Join(m.home, "disk")
	check.NoError(m.t, os.Mkdir(disk, 0o755))
	m.destDir = filepath.Join(disk, "dst", "src")
	if err := unix.Mount("tmpfs", disk, "tmpfs", 0, "size=32m"); err != nil {
		m.logf("no disk will be full, because none can be mounted: %v", err)
		return
	}
	m.t.Cleanup(func() { check.NoError(m.t, unix.Unmount(disk, unix.MNT_DETACH)) })
	m.ballast = filepath.Join(disk, "ballast")
}

func (m *moves) startMirror() *process {
	if m.isTrack {
		return m.start("track", "src", m.destDir, "--mirror", "--once")
	}
	m.startInbox()
	return m.start(clitest.OnLoopback(m.port, "publish", "src", "--name=p", "--mirror", "--expect=r", "--wait", timeout.String())...)
}

func (m *moves) startInbox() {
	if !m.isTrack && m.receiver == nil {
		m.receiver = m.start(clitest.OnLoopback(m.port, "receive", filepath.Dir(m.destDir), "--name=r", "--archive", "--reserve=0")...)
		m.await(m.receiver, m.receiver.ready)
	}
}

// complete runs the mirror, which must make the copy equal without being sent what it has.
func (m *moves) complete() {
	before, since := m.read(), len(m.steps.String())
	sender := m.startMirror()
	m.await(sender, nil)
	check.Equal(m.t, "the exit code", sender.exitCode, 0)
	m.reject("after a whole run", m.differences())
	lacking := 0
	for _, n := range m.source {
		if !n.isDir() && (!n.hasLabel() || len(holders(before, n)) == 0) {
			lacking++
		}
	}
	if sent := strings.Count(m.steps.String()[since:], " SENT "); sent > lacking {
		m.t.Fatalf("%d files were sent, but the copy lacked the content of only %d", sent, lacking)
	}
}

func (m *moves) differences() (wrong []string) {
	seen := m.read()
	for _, name := range slices.Concat(names(m.source), names(seen)) {
		want, isWanted := m.source[name]
		if has, exists := seen[name]; exists != isWanted || has != (node{want.content, m.copyMode(want)}) {
			wrong = append(wrong, fmt.Sprintf("wrong copy: %s is a %v, and the source has a %v", name, has, want))
		}
	}
	return wrong
}

// runAndKill kills the sender, the receiver or both during a run.
func (m *moves) runAndKill() {
	before := m.read()
	m.killReceiver()
	if canSlowDown() { // Otherwise, a kill would rarely fall between two changes.
		m.prepare = func(cmd *exec.Cmd) { slowDown(cmd, renames+",unlinkat", "delay_enter=20ms") }
	}
	sender := m.startMirror()
	m.prepare = nil
	for !sender.hasEnded() && maps.Equal(m.read(), before) {
		<-time.After(5 * time.Millisecond)
	}
	<-time.After(time.Duration(m.faultRand.IntN(30)) * time.Millisecond)
	if m.faultRand.IntN(2) == 0 { // The receiver continues without it for a moment.
		sender.kill()
		<-time.After(time.Duration(m.faultRand.IntN(100)) * time.Millisecond)
	}
	m.killReceiver()
	sender.kill()
	m.logf("killed the sender")
	m.reject("after a kill", vanished(m.source, before, m.read()))
}

// runOnFullDisk runs the mirror with no free space, with some, or with just enough.
func (m *moves) runOnFullDisk() {
	before := m.read()
	enough := m.roomFor(before)
	free := pick(m.faultRand, []int{0, m.faultRand.IntN(enough), enough, enough})
	m.logf("the disk has %d bytes free, and %d are enough", free, enough)
	m.startInbox()
	var disk unix.Statfs_t
	check.NoError(m.t, unix.Statfs(filepath.Dir(m.ballast), &disk))
	ballast := check.Must(os.Create(m.ballast))
	check.NoError(m.t, unix.Fallocate(int(ballast.Fd()), 0, 0, max(1, int64(disk.Bavail)*int64(disk.Bsize)-int64(free))))
	check.NoError(m.t, ballast.Close())

	sender := m.startMirror()
	m.await(sender, nil)
	m.logf("exit code %d", sender.exitCode)
	m.reject("on a full disk", vanished(m.source, before, m.read()))
	if sender.exitCode != 1 || free == enough {
		check.Equal(m.t, "the exit code on a full disk", sender.exitCode, 0)
		m.reject("on a full disk", m.differences())
	}
	check.NoError(m.t, os.Remove(m.ballast))
}

// roomFor returns the free space that a run needs: for the new content, and for one file more, or two if they are swapped.
// The files that the source no longer has make room, unless a new version replaces them.
func (m *moves) roomFor(dest tree) int {
	size := func(n node) int { return (len(n.content) + pageSize - 1) / pageSize * pageSize }
	growth, largest := 0, 0
	for _, n := range m.source {
		if largest = max(largest, size(n)); !n.isDir() && len(holders(dest, n)) < len(holders(m.source, n)) {
			growth += size(n)
		}
	}
	for name, n := range dest {
		if _, isReplaced := m.source[name]; !n.isDir() && !n.isLink() && !isReplaced && len(holders(m.source, n)) == 0 {
			growth -= size(n)
		}
	}
	return max(0, growth) + 2*largest + bookkeeping
}

func TestARenamedFileMayBeLargerThanTheFreeSpace(t *testing.T) {
	for _, isTrack := range []bool{true, false} {
		m := &moves{world: newWorld(t, 1, func(*rand.Rand) settings { return settings{isTrack: isTrack, preserve: true, archive: true} })}
		m.mountDisk()
		m.put(anchor, m.newFile(m.sourceRand))
		m.put("old", node{m.newLabel() + strings.Repeat("x", 20<<20), 0o644})
		m.complete()
		check.NoError(m.t, os.Rename(filepath.Join(m.sourceDir, "old"), filepath.Join(m.sourceDir, "new")))
		m.source["new"] = m.source["old"]
		delete(m.source, "old")
		sender := m.startMirror()
		m.await(sender, nil)
		check.Equal(m.t, "the exit code", sender.exitCode, 0)
		m.reject("after the rename", m.differences())
	}
}
