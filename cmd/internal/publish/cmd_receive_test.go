//go:build long

package publish

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestReceivePrintsEveryAcknowledgedFileBeforeItExits(t *testing.T) {
	t.Parallel()
	port, source := clitest.Port(t), t.TempDir()
	const files = 20
	for i := range files {
		hosttest.WriteFiles(t, source, fmt.Sprint("file", i))
	}
	ctx, interrupt := context.WithCancel(clitest.Context(t))
	defer interrupt()
	stdout, stderr := clitest.NewOutput(), clitest.NewOutput()
	behind := execute.WriterFunc(func(text []byte) error {
		if strings.Contains(string(text), "DELIVERED") {
			<-ctx.Done()
		}
		_, err := stdout.Write(text)
		return err
	})
	code := make(chan int, 1)
	args := clitest.OnLoopback(port, "receive", t.TempDir(), "--json")
	go func() { code <- clitest.Run(ctx, args, nil, behind, stderr) }()
	if published, _, why := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", source, "--wait", "1m")...); published != cli.ExitOK {
		t.Errorf("publish: exit code %d, stderr %q", published, why)
	}
	interrupt()
	if got := <-code; got != cli.ExitOK {
		t.Errorf("receive: exit code %d, stderr %q", got, stderr)
	}
	if printed := strings.Count(stdout.String(), "DELIVERED"); printed != files {
		t.Errorf("%d of %d files were printed", printed, files)
	}
}

func TestReceiveOpensAMovedInboxAgain(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	if runtime.GOOS == "windows" {
		t.Skip("Windows moves no folder that is open")
	}
	port := clitest.Port(t)
	in := filepath.Join(t.TempDir(), "in")
	r := clitest.StartReceiver(t, port, in, "bob", "--count", "2")
	send := func(name string) *clitest.Command {
		args := clitest.OnLoopback(port, "publish", clitest.WriteFile(t, name, name), "--to", "bob")
		p := clitest.Start(t, nil, args...)
		hosttest.AwaitFile(t, filepath.Join(in, name), name)
		return p
	}
	if code := send("first").Exit(); code != cli.ExitOK { // so that it sends nothing to the next inbox
		t.Fatalf("exit code %d", code)
	}
	r.Want(`"type":"DELIVERED"`)
	if err := os.Rename(in, in+".old"); err != nil {
		t.Fatal(err)
	}
	if !r.Stderr.Await("reopening it") {
		t.Fatalf("standard error has:\n%s", r.Stderr)
	}
	send("second")
	if code := r.Exit(); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, r.Stderr)
	}
}

func TestOffersFollowAnInboxThatIsMovedMeanwhile(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot move a directory that is open")
	}
	const files = 200
	port, in, tree := clitest.Port(t), filepath.Join(t.TempDir(), "in"), filepath.Join(t.TempDir(), "tree")
	for i := range files {
		hosttest.WriteFile(t, filepath.Join(tree, strconv.Itoa(i)), "content")
	}
	r := clitest.StartReceiver(t, port, in, "bob")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", tree, "--to", "bob")...)
	r.Want(`"type":"DELIVERED"`)
	check.NoError(t, os.Rename(in, in+".old"))
	if code := p.Exit(); code != cli.ExitOK {
		t.Fatalf("exit code %d, stderr %.500q", code, p.Stderr)
	}
	for i := range files {
		if found, _ := filepath.Glob(filepath.Join(in+"*", "tree", strconv.Itoa(i))); len(found) == 0 {
			t.Errorf("file %d is in neither inbox", i)
		}
	}
}
