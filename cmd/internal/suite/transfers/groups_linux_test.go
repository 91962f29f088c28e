//go:build long

package transfers

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// The user of these tests, with a primary group, two other groups, and one of which it is not a member.
const testUser, primaryGroup, teamGroup, staffGroup, foreignGroup = 7000, 7000, 7001, 7002, 7003

// An ownedEntry is a file or directory of testUser.
type ownedEntry struct {
	name  string
	mode  fs.FileMode
	group int
}

// becomeTestUser creates entries in a new working directory, and gives up the privileges of root.
// The test must run in a child.
func becomeTestUser(t *testing.T, entries ...ownedEntry) {
	dir := check.Must(os.MkdirTemp("", "groups"))
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	if err := os.Chown(dir, testUser, primaryGroup); err != nil {
		t.Skip("the test needs root:", err)
	}
	check.NoError(t, os.Chdir(dir))
	for _, e := range entries {
		if e.mode.IsDir() {
			check.NoError(t, os.Mkdir(e.name, 0))
		} else {
			hosttest.WriteFile(t, e.name, e.name)
		}
		check.NoError(t, os.Chown(e.name, testUser, e.group))
		hosttest.Chmod(t, e.name, e.mode)
	}
	syscall.Umask(0o002)
	hosttest.SetHome(t, dir)
	check.NoError(t, syscall.Setgroups([]int{teamGroup, staffGroup}))
	check.NoError(t, syscall.Setegid(primaryGroup))
	check.NoError(t, syscall.Seteuid(testUser))
	t.Cleanup(func() { _ = syscall.Seteuid(0) })
}

// awaitAccess waits until the entries in dir have their modes and groups.
func awaitAccess(t *testing.T, dir string, entries ...ownedEntry) {
	t.Helper()
	for _, e := range entries {
		path := filepath.Join(dir, e.name)
		check.Eventually(t, fmt.Sprint(path, " has the group ", e.group), func() bool {
			info, err := os.Stat(path)
			return err == nil && disk.AccessOf(info).Group == e.group
		})
		hosttest.AwaitMode(t, path, e.mode.String())
	}
}

const setgidDir = fs.ModeDir | fs.ModeSetgid

func TestAMirrorKeepsGroupsWherePermitted(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	becomeTestUser(t,
		ownedEntry{"src", fs.ModeDir | 0o750, teamGroup},
		ownedEntry{"src/team", fs.ModeDir | 0o770, teamGroup}, ownedEntry{"src/team/file", 0o640, teamGroup},
		ownedEntry{"src/foreign", fs.ModeDir | 0o771, foreignGroup}, ownedEntry{"src/foreign/file", 0o664, foreignGroup},
		ownedEntry{"shared", setgidDir | 0o770, staffGroup},
	)
	clitest.Start(t, nil, "track", "src", "dst")
	clitest.Start(t, nil, "track", "src", "shared", "--read-only")
	awaitAccess(t, "dst",
		ownedEntry{".", fs.ModeDir | 0o750, teamGroup},
		ownedEntry{"team", fs.ModeDir | 0o770, teamGroup}, ownedEntry{"team/file", 0o640, teamGroup},
		ownedEntry{"foreign", fs.ModeDir | 0o711, primaryGroup}, ownedEntry{"foreign/file", 0o644, primaryGroup},
	)
	awaitAccess(t, "shared",
		ownedEntry{".", setgidDir | 0o700, staffGroup},
		ownedEntry{"team", setgidDir | 0o700, staffGroup}, ownedEntry{"team/file", 0o600, staffGroup},
	)
	check.NoError(t, os.Chown("src/team", -1, staffGroup))
	check.NoError(t, os.Chown("src/team/file", -1, staffGroup))
	awaitAccess(t, "dst", ownedEntry{"team", fs.ModeDir | 0o770, staffGroup}, ownedEntry{"team/file", 0o640, staffGroup})
	awaitAccess(t, "shared", ownedEntry{"team", setgidDir | 0o770, staffGroup}, ownedEntry{"team/file", 0o640, staffGroup})
}

func TestANewMirrorStaysSetgidInAForeignGroup(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	becomeTestUser(t,
		ownedEntry{"src", fs.ModeDir | 0o755, teamGroup}, ownedEntry{"src/file", 0o644, teamGroup},
		ownedEntry{"www", setgidDir | 0o775, foreignGroup},
	)
	clitest.TrackOnce(t, cli.ExitOK, "src", "www/site")
	info := check.Must(os.Stat("www/site/file"))
	check.Equal(t, "the group of the copy", disk.AccessOf(info).Group, foreignGroup)
}

func TestAnInboxGivesGroupPermissionsToNoOtherGroup(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	becomeTestUser(t,
		ownedEntry{"tree", fs.ModeDir | 0o750, teamGroup}, ownedEntry{"tree/pay", 0o640, teamGroup},
		ownedEntry{"tree/own", 0o640, primaryGroup},
		ownedEntry{"tree/staff", fs.ModeDir | 0o755, primaryGroup}, ownedEntry{"tree/staff/file", 0o666, primaryGroup},
		ownedEntry{"tree/foreign", fs.ModeDir | 0o755, primaryGroup}, ownedEntry{"tree/foreign/file", 0o666, primaryGroup},
		ownedEntry{"tree/staff/team", 0o660, teamGroup},
		ownedEntry{"plain", fs.ModeDir | 0o755, primaryGroup}, ownedEntry{"plain/tree", fs.ModeDir | 0o700, primaryGroup},
		ownedEntry{"plain/tree/staff", setgidDir | 0o775, staffGroup}, ownedEntry{"plain/tree/foreign", setgidDir | 0o775, foreignGroup},
	)
	port := clitest.Port(t)
	clitest.StartReceiver(t, port, "plain", "a")
	clitest.StartReceiver(t, port, "preserving", "b", "--preserve")
	publish := func(to ...string) {
		args := clitest.OnLoopback(port, "publish", "tree", "--name", "ann")
		if code, _, stderr := clitest.Execute(t, "", append(args, to...)...); code != cli.ExitOK {
			t.Fatalf("exit code %d, stderr %q", code, stderr)
		}
	}
	publish("--expect", "a", "--expect", "b")
	publish("--to", "b") // repeats the modes
	awaitAccess(t, "plain/tree", ownedEntry{"staff/file", 0o664, staffGroup}, ownedEntry{"foreign/file", 0o664, foreignGroup},
		ownedEntry{"staff/team", 0o600, staffGroup})
	awaitAccess(t, "preserving/tree",
		ownedEntry{".", fs.ModeDir | 0o700, primaryGroup}, ownedEntry{"pay", 0o600, primaryGroup}, ownedEntry{"own", 0o640, primaryGroup})

	for _, path := range []string{"plain/tree/pay", "preserving/tree/pay"} {
		check.NoError(t, os.Chown(path, -1, teamGroup))
		hosttest.Chmod(t, path, 0o660)
	}
	hosttest.WriteFile(t, "tree/pay", "a raise")
	publish("--expect", "a", "--expect", "b")
	awaitAccess(t, ".", ownedEntry{"plain/tree/pay", 0o660, teamGroup}, ownedEntry{"preserving/tree/pay", 0o640, teamGroup})
}
