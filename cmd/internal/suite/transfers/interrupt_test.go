//go:build long

package transfers

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// wantInterrupted interrupts a command, and checks its exit code and a part of its standard error.
func wantInterrupted(t *testing.T, r *clitest.Command, want int, message string) {
	t.Helper()
	if code := r.Interrupt(); code != want || !strings.Contains(r.Stderr.String(), message) {
		t.Errorf("exit code %d, stderr %q; want %d and %q", code, r.Stderr, want, message)
	}
}

func TestAnInterruptedJobSucceedsIfItsCopyIsComplete(t *testing.T) {
	t.Parallel()
	src := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "file"), "text")
	track := clitest.Start(t, nil, "track", src, t.TempDir(), "--read-only", "--for", "1h")
	_, at := clitest.ServeFileMQ(t, src)
	client := clitest.Start(t, nil, "filemq", "client", "--connect", at, "--subscribe", "/", "--inbox", t.TempDir(), "--for", "1h")
	port := clitest.Port(t)
	receiver := clitest.Start(t, nil, clitest.OnLoopback(port, "receive", t.TempDir(), "--for", "1h", "--count", "2")...)
	clitest.Start(t, nil, clitest.OnLoopback(port, "publish", filepath.Join(src, "file"), "--stay")...)
	for _, r := range []*clitest.Command{track, client, receiver} {
		r.Want("DELIVERED")
		wantInterrupted(t, r, cli.ExitOK, "")
	}
}

// Only a run with a time limit promises a copy, so only that one continues.
func TestTrackInterruptedBeforeItsScan(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for limit, want := range map[string]string{"0s": "", "1h": "file=file"} {
		src, dst, out := t.TempDir(), t.TempDir(), clitest.NewOutput()
		hosttest.WriteFiles(t, src, "file")
		if code := clitest.Run(ctx, []string{"track", src, dst, "--for", limit}, nil, out, out); code != cli.ExitOK {
			t.Errorf("--for %s: exit code %d\n%s", limit, code, out)
		}
		check.Equal(t, "the copy with --for "+limit, hosttest.Tree(t, dst), want)
	}
}

func TestTrackInterruptedWithoutItsSource(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot move an open directory")
	}
	for limit, want := range map[string]int{"0s": cli.ExitOK, "1h": cli.ExitFailure} {
		src := t.TempDir()
		r := clitest.Start(t, nil, "track", src, t.TempDir(), "--for", limit)
		r.Want("READY")
		check.NoError(t, os.Rename(src, src+".old"))
		r.Stderr.Await("copying is paused")
		wantInterrupted(t, r, want, "copying is paused")
	}
}

func TestAnInterruptedReceiverReportsQueuedCommands(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("needs the program sleep")
	}
	port := clitest.Port(t)
	args := clitest.OnLoopback(port, "receive", t.TempDir(), "--for", "1h", "--drain", "1ms")
	r := clitest.Start(t, nil, append(args, "--", "sleep", "600")...)
	for _, name := range []string{"first", "second"} {
		clitest.Start(t, nil, clitest.OnLoopback(port, "publish", clitest.WriteFile(t, name, name), "--stay")...)
		r.Want("DELIVERED " + name)
	}
	wantInterrupted(t, r, cli.ExitFailure, "stopped before the command had run")
}

// A stuckInbox blocks in the first file until the test ends.
type stuckInbox struct {
	filemq.Store
	t         *testing.T
	noteBegun func()
}

func (s stuckInbox) Create(context.Context, filemq.Entry) (filemq.Partial, error) {
	s.noteBegun()
	<-s.t.Context().Done()
	return nil, filemq.ErrDeclined
}

func TestAnInterruptedServerReportsClientsThatAreBehind(t *testing.T) {
	long.Only(t)
	t.Parallel()
	src := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "large"), strings.Repeat("x", 32<<20))
	server, at := clitest.ServeFileMQ(t, src, "--for", "1h")
	client := check.Must(filemq.Connect(filemq.ClientConfig{Endpoint: at}))
	t.Cleanup(func() { _ = client.Close(context.Background()) })
	begun, noteBegun := context.WithCancel(clitest.Context(t))
	defer noteBegun()
	check.NoError(t, client.Subscribe("/", stuckInbox{memstore.New(memstore.Options{}), t, noteBegun}))
	<-begun.Done()
	wantInterrupted(t, server, cli.ExitFailure, "stopped before 1 client had all files")
}
