//go:build long

package transfers

import (
	"errors"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// tmpfsDir returns a new directory in which editUnnoticed changes no timestamp.
func tmpfsDir(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "zyre-test-")
	if err != nil || !disk.IsInMemory(dir) {
		t.Skip("needs tmpfs at /dev/shm")
	}
	t.Cleanup(func() { check.NoError(t, os.RemoveAll(dir)) })
	return dir
}

// editUnnoticed changes the first byte of a file through a page that has been read.
func editUnnoticed(t *testing.T, path string) {
	file := check.Must(os.OpenFile(path, os.O_RDWR, 0))
	defer file.Close()
	page := check.Must(unix.Mmap(int(file.Fd()), 0, 1, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	check.Equal(t, "the first byte", page[0], 'x')
	page[0] = 'y'
	check.NoError(t, unix.Munmap(page))
}

func TestALargeCopyOnTmpfsKeepsAnUnnoticedEdit(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port, inbox, text := clitest.Port(t), tmpfsDir(t), strings.Repeat("x", 32<<20)
	file := clitest.WriteFile(t, "large", text)
	clitest.StartReceiver(t, port, inbox, "lab", "--reserve=0")
	clitest.WantPublish(t, port, []string{file, "--expect=lab", "--wait=1m"}, 0)
	editUnnoticed(t, inbox+"/large")
	hosttest.WriteFile(t, file, text+"more")
	clitest.WantPublish(t, port, []string{file, "--expect=lab", "--wait=1m"}, 1, "was changed here")
	check.Equal(t, "the edit", check.Must(os.ReadFile(inbox + "/large"))[0], 'y')
}

func TestAWrongDigestIsForgotten(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port, src, inbox, tracked := clitest.Port(t), tmpfsDir(t)+"/tree", t.TempDir(), t.TempDir()
	large := strings.Repeat("x", 4<<20)
	hosttest.WriteFile(t, src+"/small", "x")
	hosttest.WriteFile(t, src+"/large", large)
	clitest.StartReceiver(t, port, inbox, "lab", "--archive")
	commands := map[string][]string{
		inbox + "/tree": clitest.OnLoopback(port, "publish", src, "--mirror", "--expect=lab", "--wait=1m"),
		tracked:         {"track", src, tracked, "--mirror", "--once"},
	}
	run := func(args []string) int { return clitest.Start(t, nil, args...).Exit() }
	for _, args := range commands {
		check.Equal(t, "the exit code of the first run", run(args), 0)
	}
	editUnnoticed(t, src+"/small")
	editUnnoticed(t, src+"/large")
	for dir, args := range commands {
		check.NoError(t, errors.Join(os.Remove(dir+"/small"), os.Remove(dir+"/large")))
		run(args) // It may end before it has read the files again.
		check.Equal(t, "the exit code of the next run", run(args), 0)
		check.Equal(t, "the copy is right", hosttest.Tree(t, dir) == "large=y"+large[1:]+" small=y", true)
	}
}
