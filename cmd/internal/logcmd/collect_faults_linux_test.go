//go:build long

package logcmd

import (
	"encoding/base64"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

var (
	faultSeed   = flag.Uint64("fault-seed", 1, "seed of TestConfirmedLinesSurviveFaults")
	faultRounds = flag.Int("fault-rounds", 8, "number of its faults")
)

// smallDiskVariable names the tmpfs of a test that runs in its own mount namespace.
const smallDiskVariable = "ZYRE_TEST_SMALL_DISK"

// A smallLog is a collector process whose log is on a small disk.
type smallLog struct {
	*testing.T
	dir, port string
	collector *hosttest.Process
}

// onSmallDisk runs test in a child process that has a disk of that size.
func onSmallDisk(t *testing.T, size string, test func(l *smallLog)) {
	long.Only(t)
	t.Parallel()
	if dir := os.Getenv(smallDiskVariable); dir != "" {
		check.NoError(t, syscall.Mount("none", dir, "tmpfs", 0, "size="+size))
		test(&smallLog{T: t, dir: dir, port: clitest.Port(t)})
		return
	}
	if err := exec.Command("unshare", "-rm", "mount", "-t", "tmpfs", "none", t.TempDir()).Run(); err != nil {
		t.Skipf("cannot mount in a namespace: %v", err)
	}
	child := exec.Command("unshare", "-rm", check.Must(os.Executable()), "-test.v", "-test.run=^"+t.Name()+"$",
		fmt.Sprint("-fault-seed=", *faultSeed), fmt.Sprint("-fault-rounds=", *faultRounds))
	child.Env = append(os.Environ(), smallDiskVariable+"="+t.TempDir())
	output, err := child.CombinedOutput()
	t.Logf("%s", output)
	check.NoError(t, err)
}

func (l *smallLog) db() string { return filepath.Join(l.dir, "log.db") }

func (l *smallLog) run(args ...string) *hosttest.Process {
	cmd := exec.Command(check.Must(os.Executable()), clitest.OnLoopback(l.port, args...)...)
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=1")
	p := hosttest.Start(l.T, cmd)
	p.AwaitReady()
	return p
}

func (l *smallLog) collect(maxSize string) {
	l.collector = l.run("log", "collect", "--json", "--db", l.db(), "--max-size", maxSize)
}

func (l *smallLog) stop() {
	l.collector.Signal(os.Interrupt)
	l.collector.Finish()
}

// fill uses up the free space.
func (l *smallLog) fill() (free func()) {
	file := check.Must(os.CreateTemp(l.dir, "filler"))
	defer file.Close()
	block := make([]byte, 64<<10)
	for err := error(nil); err == nil; {
		_, err = file.Write(block)
	}
	return func() { check.NoError(l.T, os.Remove(file.Name())) }
}

// write starts to write numbered lines, with a padding that compresses to that size.
func (l *smallLog) write(name string, lines, padding int) *clitest.Command {
	return l.writeFrom(numberedLines(name, lines, padding))
}

func numberedLines(name string, lines, padding int) io.Reader {
	var input strings.Builder
	noise, random := make([]byte, padding), rand.NewChaCha8([32]byte{})
	for i := range lines {
		random.Read(noise)
		fmt.Fprintf(&input, "<%s-%d>%s\n", name, i, base64.StdEncoding.EncodeToString(noise))
	}
	return strings.NewReader(input.String())
}

func (l *smallLog) writeFrom(input io.Reader) *clitest.Command {
	return clitest.Start(l.T, input, clitest.OnLoopback(l.port, "log", "write", "--require-store", "--wait", "2m", "-")...)
}

func (l *smallLog) awaitRefusal(w *clitest.Command) {
	if !w.Stderr.Await("cannot store") {
		l.Fatalf("the writer has not reported the full disk: %s", w.Stderr)
	}
}

func (l *smallLog) awaitSuccess(w *clitest.Command) {
	if code := w.Exit(); code != cli.ExitOK {
		l.Fatalf("exit code %d: %s", code, w.Stderr)
	}
}

// wantLines checks that the log has each line of these writers once.
func (l *smallLog) wantLines(writers map[string]int) {
	_, csv, stderr := clitest.Execute(l.T, "", "log", "export", "--csv", "--event", "text", "--db", l.db())
	copies := map[string]int{}
	for part := range strings.SplitSeq(csv, "<") {
		line, _, _ := strings.Cut(part, ">")
		copies[line]++
	}
	for name, lines := range writers {
		for i := range lines {
			if n := copies[fmt.Sprint(name, "-", i)]; n != 1 {
				l.Fatalf("line %d of %s is stored %d times %s", i, name, n, stderr)
			}
		}
	}
}

func TestConfirmedLinesSurviveFaults(t *testing.T) {
	onSmallDisk(t, fmt.Sprint(32+8**faultRounds, "m"), func(l *smallLog) {
		random := rand.New(rand.NewPCG(*faultSeed, 0))
		faults := []string{"kill", "stop", "freeze", "full"}
		confirmed := map[string]int{}
		for round := range *faultRounds {
			if round%len(faults) == 0 {
				random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
			}
			fault := faults[round%len(faults)]
			name, lines := fmt.Sprint(fault, round), 1+random.IntN(8000)
			if l.writeDuring(fault, name, lines, random) {
				confirmed[name] = lines
			}
		}
		l.Logf("seed %d: confirmed %v", *faultSeed, confirmed)
		l.wantLines(confirmed)
	})
}

// writeDuring writes lines beside a tail, and reports whether the writer has succeeded. It either interrupts the writer
// after the fault, or starts another collector, which it kills as soon as the writer has exited.
func (l *smallLog) writeDuring(fault, name string, lines int, random *rand.Rand) bool {
	tail := clitest.Start(l.T, nil, clitest.OnLoopback(l.port, "log", "tail")...)
	defer tail.Interrupt()
	tail.Want("collects at")
	l.collect("none")
	free := func() {}
	if fault == "full" {
		l.stop() // This leaves the smallest reserve.
		free = l.fill()
		l.collect("none")
	}
	open, end := io.Pipe() // The writer must not finish before it has found the tail.
	w := l.writeFrom(io.MultiReader(numberedLines(name, lines, random.IntN(200)), open))
	tail.Want(fmt.Sprintf("<%s-%d>", name, random.IntN(lines)))
	if fault != "freeze" {
		end.Close()
	}
	switch fault {
	case "stop":
		l.stop()
	case "freeze":
		l.collector.Signal(syscall.SIGSTOP)
		tail.Want(fmt.Sprintf("<%s-%d>", name, lines-1))
		end.Close()
		l.collector.Kill()
	case "full":
		flood := l.write("flood", 300, 20_000) // more than the reserve
		l.awaitRefusal(flood)
		check.Equal(l.T, "exit code on a full disk", flood.Interrupt(), cli.ExitFailure)
		l.collector.Kill()
	default:
		l.collector.Kill()
	}
	free()
	if random.IntN(3) == 0 {
		return w.Interrupt() == cli.ExitOK
	}
	l.collect("none")
	l.awaitSuccess(w)
	l.collector.Kill()
	return true
}

func TestKillingBothEndsLosesNoSteadyLine(t *testing.T) {
	onSmallDisk(t, "32m", func(l *smallLog) {
		written := map[string]int{}
		for _, next := range []string{"reader", "collector"} {
			l.collect("none")
			cmd := exec.Command(check.Must(os.Executable()), clitest.OnLoopback(l.port, "log", "write", "-")...)
			cmd.Env = append(os.Environ(), clitest.AsProgram+"=1")
			input := check.Must(cmd.StdinPipe())
			writer := hosttest.Start(l.T, cmd)
			line := "none yet"
			check.Eventually(l.T, "the latest line is delayed", func() bool {
				l.collector.Signal(syscall.SIGSTOP)
				if spooled, _ := os.ReadFile(l.db() + "-spool"); strings.Contains(string(spooled), line) {
					return true
				}
				l.collector.Signal(syscall.SIGCONT)
				line = fmt.Sprintf("<%s-%d>", next, written[next])
				fmt.Fprintln(input, line)
				written[next]++
				return false
			})
			writer.Kill()
			l.collector.Kill()
			if next == "collector" {
				l.collect("none")
				l.stop()
				check.Equal(l.T, "a spool is left", disk.Exists(l.db()+"-spool"), false)
			}
			l.wantLines(written)
		}
	})
}

func TestASmallerMaxSizeMakesRoomOnAFullDisk(t *testing.T) {
	onSmallDisk(t, "16m", func(l *smallLog) {
		for _, end := range []string{"kill", "stop", "overflow"} {
			l.collect("none")
			l.awaitSuccess(l.write("old", 8000, 300))
			switch end {
			case "stop":
				l.stop()
			case "overflow":
				w := l.write("flood", 40_000, 400)
				l.awaitRefusal(w)
				w.Interrupt()
				fallthrough
			default:
				l.collector.Kill()
			}
			free := l.fill()
			l.collect("1M")
			reader := check.Must(sqlite.Open(l.Context(), l.db(), sqlite.Options{ReadOnly: true}))
			check.Eventually(l.T, "the log shrinks after "+end, func() bool {
				totals, err := reader.Totals(l.Context())
				return err == nil && totals.Records < 4000
			})
			check.NoError(l.T, reader.Close())
			l.awaitSuccess(l.write(end, 1000, 100))
			l.stop()
			free()
		}
	})
}
