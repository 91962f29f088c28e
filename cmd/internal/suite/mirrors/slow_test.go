//go:build long && unix

package mirrors

import (
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// The system calls that a slow disk delays.
const (
	flushes = "fsync,fdatasync,syncfs"
	renames = "renameat,renameat2"
)

// slowDown makes strace delay some calls of a command. rule is in the syntax of its option inject, and options are
// further ones. The command keeps its process ID, so that it can be killed.
func slowDown(cmd *exec.Cmd, calls, rule string, options ...string) {
	tracer := []string{"strace", "-D", "-f", "--seccomp-bpf", "-qq", "-o", "/dev/null", "-e", "trace=" + calls, "-e", "inject=" + calls + ":" + rule}
	cmd.Args = slices.Concat(tracer, options, cmd.Args)
	cmd.Path, cmd.Err = exec.LookPath("strace")
}

var canSlowDown = sync.OnceValue(func() bool {
	probe := exec.Command("true")
	slowDown(probe, renames, "delay_enter=1ms")
	return probe.Run() == nil
})

// A deletion is visible before its flush has ended, and the source may have the file again by then.
func TestAFileReturnsWhileASlowDiskDeletesItsCopy(t *testing.T) {
	t.Parallel()
	const rule = "delay_exit=2500ms" // longer than a sender needs to notice a file
	if !canSlowDown() {
		t.Skip("needs strace")
	}
	for _, command := range []string{"track src dst", "track src dst --mirror", "publish src --mirror --stay"} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			args := strings.Fields(command)
			w := newWorld(t, 2, func(*rand.Rand) settings { return settings{isTrack: args[0] == "track"} })
			defer func() { t.Logf("steps:\n%s", &w.steps) }()
			file, copied := node{w.newLabel(), 0o644}, filepath.Join(w.destDir, "d/returns")
			w.put(anchor, node{w.newLabel(), 0o644})
			w.put("d", node{directory, 0o755})
			w.put("d/kept", node{w.newLabel(), 0o644})
			w.put("d/returns", file)
			once := slices.Concat(args, []string{"--once"})
			if !w.isTrack {
				w.startReceiver()
				args = clitest.OnLoopback(w.port, args...)
				once = slices.Concat(args, []string{"--stay=false", "--expect=r"})
			}
			w.await(w.start(once...), nil)
			hosttest.AwaitFile(t, copied, file.content)
			w.killReceiver()

			w.remove("d/returns")
			w.prepare = func(cmd *exec.Cmd) { slowDown(cmd, flushes, rule, "-P", filepath.Dir(copied)) }
			if !w.isTrack {
				w.startReceiver()
			}
			w.start(args...)
			hosttest.AwaitFile(t, copied, hosttest.Gone)
			w.save("d/returns", file)
			hosttest.AwaitFile(t, copied, file.content)
		})
	}
}
