//go:build long && unix

package mirrors

import (
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

var openingCases = []struct {
	command      string
	keepsRunning bool
	isRestarted  bool // It is not running while the source changes.
	isEdited     bool // The user has modified the copy of the secret, so it stays, and the directory still opens.
	isLinked     bool // A link, which is not copied, replaces the secret.
}{
	{command: "track src dst", keepsRunning: true},
	{command: "track src dst", keepsRunning: true, isRestarted: true},
	{command: "track src dst --read-only", keepsRunning: true},
	{command: "track src dst --once"},
	{command: "track src dst --once", isLinked: true},
	{command: "track src dst --mirror", keepsRunning: true},
	{command: "track src dst --mirror --once"},
	{command: "track src dst --mirror --once", isEdited: true},
	{command: "publish src --stay --force", keepsRunning: true},
	{command: "publish src/ other/src/ --stay --force", keepsRunning: true},
	{command: "publish src --mirror --stay", keepsRunning: true},
	{command: "publish src --mirror --stay", keepsRunning: true, isRestarted: true},
	{command: "publish src --mirror --expect r"},
}

// Each command that copies modes and deletions must apply them in the order that keeps a deleted secret private.
func TestAPrivateDirectoryLosesItsFilesBeforeItOpens(t *testing.T) {
	t.Parallel()
	for _, c := range openingCases {
		t.Run(c.command, func(t *testing.T) {
			t.Parallel()
			args := strings.Fields(c.command)
			w := newWorld(t, 2, func(*rand.Rand) settings { return settings{isTrack: args[0] == "track"} })
			defer func() { t.Logf("steps:\n%s", &w.steps) }()
			if !w.isTrack {
				w.startReceiver()
				args = clitest.OnLoopback(w.port, args...)
			}
			mode := func(name string) string { return hosttest.Mode(filepath.Join(w.destDir, name)) }
			secrets := []string{"d/open/secret", "d/closed/secret"}
			w.put("d", node{directory, 0o700})
			w.put("d/open", node{directory, 0o755})
			w.put("d/closed", node{directory, 0o700})
			for _, name := range append(secrets, "d/edited", "d/open/kept", "d/closed/kept") {
				w.put(name, node{w.newLabel(), 0o644})
			}
			hosttest.WriteFiles(t, w.home, "other/src/d/merged")
			sender := w.start(args...)
			check.Eventually(t, "the first copy", func() bool {
				seen := w.read()
				return !slices.ContainsFunc(names(w.source), func(name string) bool { return seen[name] != w.source[name] })
			})
			if !c.keepsRunning {
				w.await(sender, nil)
			} else if c.isRestarted {
				sender.kill()
			}
			if c.isEdited {
				w.write(filepath.Join(w.destDir, secrets[0]), node{"the user's version", 0o644})
			}

			w.remove(secrets[0])
			w.remove(secrets[1])
			if c.isLinked {
				w.put(secrets[0], linkTo("kept"))
			}
			w.save("d/edited", node{w.newLabel(), 0o644})
			w.chmod("d", 0o755)
			hosttest.Chmod(t, filepath.Join(w.home, "other/src/d"), 0o755)
			if !c.keepsRunning || c.isRestarted {
				sender = w.start(args...)
			}
			for deadline := time.Now().Add(*timeout); mode("d") != "drwxr-xr-x"; <-time.After(time.Millisecond) {
				if time.Now().After(deadline) {
					t.Fatal("the directory stays closed")
				}
			}
			check.Equal(t, "the secret is in the open directory", mode(secrets[0]) != hosttest.Gone, c.isEdited)
			if !c.keepsRunning {
				w.await(sender, nil)
				check.Equal(t, "the exit code", sender.ProcessState.ExitCode(), 0)
				check.Equal(t, "the private secret remains", slices.Contains(names(w.read()), secrets[1]), false)
			}
		})
	}
}
