//go:build long && unix

package mirrors

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/track"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var (
	firstSeed   = flag.Uint64("seed", 0, "the only seed to run, or the first one with -seeds")
	seedCount   = flag.Uint64("seeds", 0, "the number of seeds to run (default 4, or 16 in a long run)")
	onlyArchive = flag.Bool("archive", false, "use --archive for every seed, instead of every other")
	program     = flag.String("program", "", "the absolute path of the program to test (default: this source)")
	slowRule    = flag.String("slow", "", "delay flushes by this rule of strace, such as delay_exit=1s:when=2+5")
	timeout     = flag.Duration("wait", clitest.Timeout, "how long a command may take")
)

const (
	rounds = 4
	// poll is how often the destination is read while a command keeps running.
	poll = 100 * time.Millisecond
	// The values of track --for, after which it may take finishTime more.
	shortLimit = time.Millisecond
	longLimit  = 15 * time.Second
	finishTime = 5 * time.Second
)

func TestMain(m *testing.M) {
	syscall.Umask(umask)
	enterHost()
	clitest.Main(m, clitest.Root(track.NewCommand, publish.NewCommand, transfer.NewReceive))
}

func TestTrackMatchesModel(t *testing.T) {
	eachSeed(t, func(*rand.Rand) settings { return settings{isTrack: true, preserve: true} }, (*world).play)
}

func TestPublishMatchesModel(t *testing.T) {
	eachSeed(t, func(rng *rand.Rand) settings { return settings{preserve: rng.IntN(3) > 0, overwrite: rng.IntN(4) == 0} }, (*world).play)
}

func eachSeed(t *testing.T, choose func(*rand.Rand) settings, play func(*world)) {
	t.Parallel()
	count := *seedCount
	if count == 0 && *firstSeed == 0 {
		count = long.Pick[uint64](4, 16)
	}
	test := t.Name()
	for i := range max(count, 1) {
		seed := max(*firstSeed, 1) + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, seed, choose)
			defer func() {
				if t.Failed() || testing.Verbose() {
					t.Logf("steps:\n%s\nto repeat: go test -tags long ./cmd/internal/suite/mirrors -run %s -seed %d", &w.steps, test, seed)
				}
			}()
			if play(w); w.ranOutOfTime {
				// The machine may be overloaded. Another run on the same directories would also hide a bug that a restart cures.
				t.Log("track ran out of time, so the seed starts again with a longer --for")
				w = newWorld(t, seed, choose)
				w.limit = longLimit
				play(w)
			}
		})
	}
}

// A world is a source, a destination, their model, and the commands between them.
type world struct {
	*model
	t                        *testing.T
	home, sourceDir, destDir string
	port                     string
	receiver                 *process // nil if it is not running
	steps                    hosttest.Buffer
	limit                    time.Duration // for track --for
	ranOutOfTime             bool          // track has failed after all the time that shortLimit gives it

	// The user's choices depend on how far a killed command got, so they must not affect the other random numbers.
	runRand, sourceRand, userRand, faultRand *rand.Rand

	outsideState string          // see statOutside
	simulation   *simulation     // nil if the commands are processes
	prepare      func(*exec.Cmd) // modifies the next commands; may be nil

	versions  int
	past      tree     // the last node that a command saw under each name of the source
	userNames []string // the names that the user has written
	userNodes tree     // what the user wrote there
}

func newWorld(t *testing.T, seed uint64, choose func(*rand.Rand) settings) *world {
	stream := func(n uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, n)) }
	w := &world{t: t, home: t.TempDir(), runRand: stream(1), sourceRand: stream(2), userRand: stream(3), past: tree{}, userNodes: tree{}}
	w.faultRand = stream(4)
	w.limit = shortLimit
	w.model = newModel(choose(w.runRand))
	if seed%2 == 0 || *onlyArchive {
		w.archive = true
		w.preserve = true
	}
	w.makeOutside()
	w.sourceDir = filepath.Join(w.home, "src")
	w.destDir = filepath.Join(w.home, "dst")
	if !w.isTrack {
		w.destDir = filepath.Join(w.destDir, "src")
		w.port = clitest.Port(t)
	}
	check.NoError(t, os.Mkdir(w.sourceDir, 0o755))
	return w
}

func (w *world) logf(format string, args ...any) { fmt.Fprintf(&w.steps, format+"\n", args...) }

// reject ends the seed if anything is wrong.
func (w *world) reject(when string, wrong []string) {
	if len(wrong) > 0 {
		w.t.Fatalf("%s: %s", when, strings.Join(wrong, "\n"))
	}
}

func (w *world) play() {
	w.put(anchor, w.newFile(w.sourceRand))
	for range 6 {
		w.changeSource()
	}
	for round := 0; round < rounds && !w.ranOutOfTime; round++ {
		if round == rounds/2 && w.runRand.IntN(2) == 0 {
			w.startExcluding(pick(w.runRand, w.segments()))
		}
		w.change(5)
		if round > 0 && w.runRand.IntN(4) == 0 {
			w.touchCopies()
		}
		if w.runRand.IntN(2) == 0 {
			w.runAndKill()
		}
		if w.runRand.IntN(4) == 0 {
			w.runContinuously()
		} else {
			w.runUntilSuccess()
		}
	}
	if !w.isTrack && !w.overwrite {
		w.runAsStranger()
	}
}

// runAsStranger lets a sender with another home directory publish its own version of a copy, which must not arrive.
func (w *world) runAsStranger() {
	home := w.t.TempDir()
	hosttest.WriteFile(w.t, filepath.Join(home, "src", anchor), "a stranger's")
	w.startReceiver()
	w.prepare = func(cmd *exec.Cmd) { cmd.Env = append(cmd.Env, hosttest.HomeEnv(home)...) }
	stranger := w.start(clitest.OnLoopback(w.port, "publish", filepath.Join(home, "src"), "--name", "p", "--wait", timeout.String(), "--to", "r")...)
	w.await(stranger, nil)
	w.observe("after another sender's run")
	check.Equal(w.t, "the other sender's exit code", stranger.exitCode, 1)
}

// change changes the source up to n times, and lets the user work in the destination.
func (w *world) change(n int) {
	for range 1 + w.runRand.IntN(n) {
		w.changeSource()
	}
	for range w.runRand.IntN(3) {
		w.changeDest()
	}
}

// read returns what the destination contains, without the command's own data.
func (w *world) read() tree { return w.readDir(w.destDir) }

func (w *world) readDir(dir string) tree {
	seen := tree{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if name == "." || err != nil {
			return err
		}
		if name == ".filemq" {
			return fs.SkipDir
		}
		name = norm.NFC.String(name) // as in the source, whatever the disk lists
		if d.Type() == fs.ModeSymlink {
			target, err := os.Readlink(filepath.Join(dir, name))
			seen[name] = linkTo(target)
			return err
		}
		info, err := d.Info()
		content := []byte(directory)
		if err == nil && !d.IsDir() {
			content, err = os.ReadFile(filepath.Join(dir, name))
		}
		if err == nil {
			seen[name] = node{string(content), info.Mode().Perm()}
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) && hosttest.Mode(dir) == hosttest.Gone {
		return seen
	}
	// FUSE reports EIO for a name whose type changes while it is read.
	changes := []error{fs.ErrNotExist, syscall.ENOTDIR, syscall.EISDIR, syscall.EINVAL, syscall.ELOOP, syscall.EIO}
	if slices.ContainsFunc(changes, func(change error) bool { return errors.Is(err, change) }) {
		return w.readDir(dir) // a command is changing it
	}
	check.NoError(w.t, err)
	return seen
}

// observe checks what the commands have done to the destination, and updates the model.
func (w *world) observe(when string) {
	dest, wrong := w.explain(w.read())
	w.reject(when, wrong)
	check.Equal(w.t, when+", the files outside", w.statOutside(), w.outsideState)
	w.dest = dest
}

// startSender starts track, or publish and if necessary receive.
func (w *world) startSender(keepsRunning bool) *process {
	w.offer()
	maps.Copy(w.past, w.source)
	switch track := append([]string{"track", "src", "dst", "--log-level=info"}, w.treeFlags()...); {
	case !w.isTrack:
	case keepsRunning:
		return w.start(track...)
	case w.archive:
		return w.start(append(track, "--once")...)
	default:
		return w.start(append(track, "--for", w.limit.String())...)
	}
	w.startReceiver()
	args := []string{"publish", "src", "--name", "p", "--wait", timeout.String(), pick(w.runRand, []string{"--expect", "--expect", "--to"}), "r"}
	if keepsRunning {
		args = []string{"publish", "src", "--name", "p", "--expect", "r", "--stay", "--force"}
	}
	return w.start(clitest.OnLoopback(w.port, append(args, w.treeFlags()...)...)...)
}

func (w *world) startReceiver() {
	if w.receiver == nil {
		args := []string{"receive", "dst", "--name", "r", fmt.Sprint("--preserve=", w.preserve), fmt.Sprint("--overwrite=", w.overwrite)}
		if w.archive {
			args = append(args, "--archive")
		}
		w.receiver = w.start(clitest.OnLoopback(w.port, args...)...)
		w.await(w.receiver, w.receiver.ready)
	}
	if w.receiver.hasEnded() {
		w.t.Fatalf("exited: zyre receive, with code %d", w.receiver.exitCode)
	}
}

func (w *world) killReceiver() {
	if w.receiver != nil {
		w.receiver.kill()
		w.receiver = nil
		w.logf("killed the receiver")
	}
}

// awaitMoment waits until a sender is probably at work: for 0.2 ms to 100 ms, usually from its first line of output.
func (w *world) awaitMoment(p *process) {
	if w.runRand.IntN(6) > 0 {
		w.await(p, p.ready)
	}
	<-time.After(time.Duration(200e3 * math.Pow(500, w.runRand.Float64())))
}

// runAndKill starts a run, and kills the sender, the receiver or both. The source then changes again.
func (w *world) runAndKill() {
	isBlocked := len(w.obstacles(w.dest)) > 0
	sender := w.startSender(false)
	w.awaitMoment(sender)
	switch victim := pick(w.runRand, []string{"sender", "receiver", "both"}); {
	case victim == "receiver" && !w.isTrack:
		w.killReceiver()
		w.startReceiver()
		w.checkExit(sender, w.wanted(), "", isBlocked)
		w.changeSource()
	case victim == "sender" && !w.isTrack:
		sender.kill()
		w.logf("killed the sender")
		w.changeSource() // The receiver may still be writing, so the user waits.
	default:
		w.killReceiver()
		sender.kill()
		w.logf("killed the sender")
		w.observe("after a kill")
		w.change(2)
	}
}

// checkExit waits for a sender to exit, checks the destination, and reports whether the exit code was 0.
// want is the source at its start.
func (w *world) checkExit(sender *process, want tree, growing string, isBlocked bool) bool {
	w.await(sender, nil)
	code := sender.exitCode
	when := fmt.Sprint("after exit code ", code)
	w.logf("exit code %d", code)
	before := w.dest
	w.observe(when)
	if code != 0 && code != 1 {
		w.t.Fatalf("crashed: zyre %s, with code %d", sender.name, code)
	}
	isLimited := w.isTrack && !w.archive
	missing := w.missing(want, w.dest, growing)
	switch {
	case code == 0:
		w.reject(when, missing)
		w.succeeded(before)
	case isBlocked || growing != "":
	case isLimited && w.limit == shortLimit && time.Since(sender.started) > finishTime:
		w.ranOutOfTime = true
	default:
		w.reject(when, append([]string{"nothing is in the way"}, missing...))
	}
	return code == 0
}

// runUntilSuccess runs a sender to its end. If it fails for a good reason, that is removed, and the next run must succeed.
func (w *world) runUntilSuccess() {
	growing := pick(w.runRand, filter(w.source, false))
	if w.runRand.IntN(8) > 0 || w.source[growing].isLink() {
		growing = ""
	}
	for {
		want := w.wanted()
		isBlocked := len(w.obstacles(w.dest)) > 0
		sender := w.startSender(false)
		if growing != "" {
			w.grow(growing, sender)
		}
		if w.checkExit(sender, want, growing, isBlocked) || w.ranOutOfTime {
			return
		}
		w.removeObstacles()
		growing = ""
	}
}

// grow appends to a file of the source, as to a log, for three seconds or until the sender exits.
func (w *world) grow(name string, sender *process) {
	w.logf("source: keep appending to %s", name)
	n := w.source[name]
	path := filepath.Join(w.sourceDir, name)
	check.NoError(w.t, os.Chmod(path, n.mode|0o600))
	file := check.Must(os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0))
	defer file.Close()
	n.mode |= 0o600
	for i := 0; i < 60 && !sender.hasEnded(); i++ {
		n.content += "+"
		w.source[name] = n
		w.offer()
		check.Must(file.WriteString("+"))
		<-time.After(50 * time.Millisecond)
	}
}

// runContinuously changes the source while track or publish --stay runs, and waits for the destination to follow.
func (w *world) runContinuously() {
	w.removeObstacles()
	sender := w.startSender(true)
	w.await(sender, sender.ready)
	var deleted []string
	if w.isTrack {
		for range 4 {
			w.awaitMoment(sender)
			w.changeSource()
			w.offer()
		}
	} else {
		w.save(anchor, w.newFile(w.sourceRand))
		w.offer()
		w.awaitCopies(sender, nil)
		deleted = w.changePublished()
	}
	w.awaitCopies(sender, deleted)
	w.killReceiver()
	sender.kill()
	w.logf("killed the sender")
	w.observe("after a continuous run")
}

// changePublished deletes or replaces some files, which are the changes that publish --stay follows.
func (w *world) changePublished() (deleted []string) {
	for _, name := range filter(w.source, false) {
		switch w.sourceRand.IntN(4) {
		case 0, 1:
			w.remove(name)
			deleted = append(deleted, name)
		case 2:
			w.save(name, w.newEntry(w.sourceRand))
		}
	}
	w.save(anchor, w.newFile(w.sourceRand))
	w.offer()
	return deleted
}

func (w *world) awaitCopies(sender *process, deleted []string) {
	for deadline := time.Now().Add(*timeout); ; <-time.After(poll) {
		// A file that is being renamed can seem lost, so the other rules are checked once the commands have exited.
		dest, _ := w.explain(w.read())
		behind := w.behind(dest, deleted)
		if len(behind) == 0 {
			return
		}
		if sender.hasEnded() || time.Now().After(deadline) {
			w.observe("during a continuous run")
			w.reject("during a continuous run", behind)
		}
	}
}
