//go:build unix

package publish

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestNoCommandFollowsAReceivedLink(t *testing.T) {
	t.Parallel()
	dir, port := t.TempDir(), clitest.Port(t)
	hosttest.WriteFiles(t, dir, "private/key", "tree/f")
	hosttest.Symlink(t, dir+"/private", dir+"/tree/door")
	clitest.Start(t, nil, clitest.OnLoopback(port, "receive", dir+"/inbox", "--archive", "--name", "nas")...).Want("READY")
	clitest.WantPublish(t, port, []string{dir + "/tree", "--archive", "--expect", "nas"}, 0)
	door := dir + "/inbox/tree/door"
	for _, args := range [][]string{{door + "/"}, {door + "/key", "--follow-links"}} {
		clitest.WantPublish(t, port, args, 1, "received link")
	}
	second := clitest.Start(t, nil, clitest.OnLoopback(port, "receive", door+"/new")...)
	check.Equal(t, "the exit code of a receiver behind the link", second.Exit(), 1)
	check.Equal(t, "the entries behind the link", len(check.Must(os.ReadDir(dir+"/private"))), 1)
}
