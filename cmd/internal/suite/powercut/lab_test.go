//go:build long && linux

package powercut

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

var program = flag.String("program", "", "absolute `path` of the zyre program")

const (
	// isolatedVariable is set in the copy of the test program that runs in the namespaces.
	isolatedVariable = "POWERCUT_ISOLATED"
	// processTimeout limits the lifetime of a process, and thereby every wait for its output.
	processTimeout = 2 * time.Minute
	// onlyWhatIsFlushed keeps ext4 from hiding a missing flush with its periodic commit, or with
	// its heuristics for renames.
	onlyWhatIsFlushed = "loop,commit=300,noauto_da_alloc"
)

func TestMain(m *testing.M) {
	flag.Parse()
	if *program == "" || os.Getenv(isolatedVariable) != "" {
		os.Exit(hosttest.Isolate(m.Run))
	}
	cmd := exec.Command("sh", append([]string{"-c", `ip link set lo up && exec "$@"`, "sh"}, os.Args...)...)
	cmd.Env = append(os.Environ(), isolatedVariable+"=1")
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWNET}
	if err := cmd.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "the tests in new namespaces, which need root, failed:", err)
		os.Exit(1)
	}
}

// A lab is the working directory and the mesh of one test.
type lab struct {
	*testing.T
	dir string
	ctx context.Context
}

// newLab makes the test parallel, or skips it if it cannot run.
func newLab(t *testing.T) *lab {
	if *program == "" {
		t.Skip("needs the flag -program: run make powercut")
	}
	t.Parallel()
	ctx, cancel := context.WithTimeout(context.Background(), processTimeout+*wearTime)
	t.Cleanup(cancel)
	return &lab{T: t, dir: t.TempDir(), ctx: ctx}
}

func (l *lab) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *lab) path(name string) string { return filepath.Join(l.dir, name) }

func (l *lab) write(name, text string) {
	l.Helper()
	l.must(os.MkdirAll(filepath.Dir(l.path(name)), 0o700))
	l.must(os.WriteFile(l.path(name), []byte(text), 0o600))
}

func (l *lab) read(name string) string {
	l.Helper()
	text, err := os.ReadFile(l.path(name))
	l.must(err)
	return string(text)
}

// command returns a command whose words are separated by spaces.
func (l *lab) command(line string) *exec.Cmd {
	words := strings.Fields(line)
	if words[0] == "zyre" {
		words[0] = *program
	}
	cmd := exec.CommandContext(l.ctx, words[0], words[1:]...)
	cmd.Dir = l.dir
	cmd.Env = append(os.Environ(), "ZYRE_INTERFACE=lo", "ZYRE_CLUSTER="+l.Name())
	cmd.Env = append(cmd.Env, hosttest.HomeEnv(l.dir)...)
	return cmd
}

// run runs a command that must succeed, and returns its standard output.
func (l *lab) run(line string) string {
	l.Helper()
	var stderr strings.Builder
	cmd := l.command(line)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		l.Fatalf("%s: %v\n%s%s", line, err, out, &stderr)
	}
	return string(out)
}

func (l *lab) expect(line, want string) {
	l.Helper()
	if got := l.run(line); !strings.Contains(got, want) {
		l.Errorf("%s printed %q, want %q in it", line, got, want)
	}
}

// start starts a command, and waits for a line of output that contains ready.
func (l *lab) start(line, ready string) *hosttest.Process {
	l.Helper()
	p := hosttest.Start(l.T, l.command(line))
	l.await(p, ready)
	return p
}

func (l *lab) await(p *hosttest.Process, text string) {
	l.Helper()
	for p.Lines.Scan() {
		if strings.Contains(p.Lines.Text(), text) {
			return
		}
	}
	l.Fatalf("%v ended without printing %q", p.Cmd.Args, text)
}

// A card is a 64 MB ext4 image, mounted on the directory of that name.
type card struct {
	*lab
	name    string
	options string
}

func (l *lab) card(name, options string) *card {
	l.run("mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 " + name + ".img 64M")
	return l.mountImage(name, options)
}

// copyTo returns a new card with what a power cut would leave of c.
func (c *card) copyTo(name string) *card {
	c.run("cp --sparse=always " + c.name + ".img " + name + ".img")
	return c.mountImage(name, c.options)
}

func (l *lab) mountImage(name, options string) *card {
	c := &card{l, name, options}
	l.must(os.Mkdir(l.path(name), 0o700))
	c.mount()
	l.Cleanup(func() { l.must(unix.Unmount(l.path(name), unix.MNT_DETACH)) })
	return c
}

func (c *card) mount() { c.run(fmt.Sprintf("mount -o %s %s.img %[2]s", c.options, c.name)) }

// cutPower kills the processes, and replaces the card with what had reached its block device.
func (c *card) cutPower(running ...*hosttest.Process) {
	c.Helper()
	for _, p := range running {
		p.Kill()
	}
	c.run("cp --sparse=always " + c.name + ".img cut.img")
	c.must(unix.Unmount(c.path(c.name), unix.MNT_DETACH))
	c.must(os.Rename(c.path("cut.img"), c.path(c.name+".img")))
	c.mount()
}

// bytesWritten returns how much the kernel has written to the block device, including the
// journal and the metadata of the file system.
func (c *card) bytesWritten() int64 {
	var st unix.Stat_t
	c.must(unix.Stat(c.path(c.name), &st))
	stat, err := os.ReadFile(fmt.Sprintf("/sys/dev/block/%d:%d/stat", unix.Major(uint64(st.Dev)), unix.Minor(uint64(st.Dev))))
	c.must(err)
	sectors, err := strconv.ParseInt(strings.Fields(string(stat))[6], 10, 64)
	c.must(err)
	return sectors * 512
}
