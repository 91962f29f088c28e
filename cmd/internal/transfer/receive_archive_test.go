//go:build unix

package transfer

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAnArchiveInboxMustNotHoldSettings(t *testing.T) {
	home, other := hosttest.NewHome(t), t.TempDir()
	hosttest.Symlink(t, other, home+"/.linked")
	hosttest.Symlink(t, home, other+"/home")
	t.Chdir(home)
	for _, dir := range []string{"keys", home, ".", "..", "/", "new/..", ".ssh", ".new/inbox/", ".linked/x", other + "/home", other + "/home/.ssh"} {
		check.Equal(t, dir+" is refused", checkArchiveInbox(dir, "keys/roster") != nil, true)
	}
	for _, dir := range []string{"inbox", home + "/a/b", other + "/.inbox"} {
		check.NoError(t, checkArchiveInbox(dir, ""))
	}
}
