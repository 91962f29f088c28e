//go:build unix

package filemqcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAServerCountsWhatItSkips(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	hosttest.WriteFile(t, dir+"/.git/HEAD", "x")
	hosttest.Symlink(t, "a", dir+"/b")
	server := clitest.Start(t, nil, "filemq", "server", "--bind", "tcp://127.0.0.1:*", "--publish", dir)
	check.Equal(t, "the warning", server.Stderr.Await("skipped 1 hidden name, 1 symbolic link: to copy a whole tree"), true)
	server.Interrupt()
}
