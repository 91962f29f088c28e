//go:build long && unix

package mirrors

import (
	"io"
	"maps"
	"math/rand/v2"
	"os"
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
	isEdited     bool // The user has modified the copy of the secret, so it stays, and keeps the directory private.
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

// exposes reports whether the copy of a deleted secret is still in its open directory. A running publish does not wait
// for the deletion, so that copy may remain for a moment, but only its owner may have access to it.
func (w *world) exposes(secret string) bool {
	mode := hosttest.Mode(secret)
	return mode != hosttest.Gone && (w.isTrack || !strings.HasSuffix(mode, "------"))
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
			if c.isEdited {
				w.await(sender, nil)
				check.Equal(t, "the directory with the modified secret", mode("d"), "drwx------")
				check.NoError(t, os.Remove(filepath.Join(w.destDir, secrets[0])))
				sender = w.start(args...)
			}
			for deadline := time.Now().Add(*timeout); mode("d") != "drwxr-xr-x"; <-time.After(time.Millisecond) {
				if time.Now().After(deadline) {
					t.Fatal("the directory stays closed")
				}
			}
			if c.keepsRunning {
				check.Equal(t, "the secret is exposed", w.exposes(filepath.Join(w.destDir, secrets[0])), false)
				check.Eventually(t, "the secret is deleted", func() bool { return mode(secrets[0]) == hosttest.Gone })
			} else {
				check.Equal(t, "the secret is in the open directory", mode(secrets[0]) != hosttest.Gone, false)
				w.await(sender, nil)
				check.Equal(t, "the exit code", sender.exitCode, 0)
				check.Equal(t, "the private secret remains", slices.Contains(names(w.read()), secrets[1]), false)
			}
		})
	}
}

// The same commands must close the old copy of a secret that was restricted or replaced, even if its update fails.
// A mirror does so by keeping the directory private until the user has removed that copy.
func TestADirectoryOpensOnlyAfterItsSecretsHaveClosed(t *testing.T) {
	t.Parallel()
	for _, command := range []string{
		"track src dst", "track src dst --mirror --once", "publish src --stay", "publish src --mirror --stay", "publish src --mirror --expect r",
	} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			args := strings.Fields(command)
			keepsRunning := !slices.Contains(args, "--once") && !slices.Contains(args, "--expect")
			w := newWorld(t, 2, func(*rand.Rand) settings { return settings{isTrack: args[0] == "track"} })
			defer func() { t.Logf("steps:\n%s", &w.steps) }()
			if !w.isTrack {
				w.startReceiver()
				args = clitest.OnLoopback(w.port, args...)
			}
			w.put("d", node{directory, 0o700})
			for _, name := range []string{"d/a", "d/edited", "d/replaced", "d/restricted", "d/touched", "d/z"} {
				w.put(name, node{w.newLabel(), 0o644})
			}
			old := maps.Clone(w.source)
			sender := w.start(args...)
			check.Eventually(t, "the first copy", func() bool {
				seen := w.read()
				return !slices.ContainsFunc(names(w.source), func(name string) bool { return seen[name] != w.source[name] })
			})
			if !keepsRunning {
				w.await(sender, nil)
			}
			old["d/edited"] = node{"the secret, with the user's notes", 0o644}
			w.write(filepath.Join(w.destDir, "d/edited"), old["d/edited"])

			w.save("d/edited", node{w.newLabel(), 0o600})
			w.save("d/replaced", node{w.newLabel(), 0o644})
			w.chmod("d/restricted", 0o600)
			check.NoError(t, os.Chtimes(filepath.Join(w.home, "src/d/touched"), time.Time{}, time.Unix(1e9, 0)))
			w.chmod("d", 0o755)
			if !keepsRunning {
				sender = w.start(args...)
			}
			if strings.HasPrefix(command, "publish src --mirror") {
				check.Eventually(t, "the warning", func() bool { return strings.Contains(w.steps.String(), "src/d stays private") })
				check.Equal(t, "the directory with the modified secret", hosttest.Mode(filepath.Join(w.destDir, "d")), "drwx------")
				check.NoError(t, os.Remove(filepath.Join(w.destDir, "d/edited")))
				if !keepsRunning {
					w.await(sender, nil)
					w.start(args...)
				}
			}
			check.Eventually(t, "the public files are readable", func() bool {
				if hosttest.Mode(filepath.Join(w.destDir, "d")) != "drwxr-xr-x" {
					return false
				}
				for _, name := range []string{"d/edited", "d/replaced", "d/restricted"} {
					if w.isReadable(name, old[name].content) {
						t.Fatalf("the old copy of %s is readable", name)
					}
				}
				seen := w.read()
				return !slices.ContainsFunc([]string{"d/a", "d/replaced", "d/touched", "d/z"}, func(name string) bool { return seen[name] != w.source[name] })
			})
		})
	}
}

// isReadable reports whether others may read a copy that has some content. It gets both facts from one open file.
func (w *world) isReadable(name, content string) bool {
	file, err := os.Open(filepath.Join(w.destDir, name))
	if err != nil {
		return false
	}
	defer file.Close()
	return check.Must(file.Stat()).Mode()&0o004 != 0 && strings.HasPrefix(string(check.Must(io.ReadAll(file))), content)
}
