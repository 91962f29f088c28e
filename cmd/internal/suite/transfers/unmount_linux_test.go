//go:build long

package transfers

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestUnmountingTheSourceFailsAJob(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if err := exec.Command("unshare", "-rm", "mount", "-t", "tmpfs", "none", t.TempDir()).Run(); err != nil {
		t.Skipf("cannot mount in a namespace: %v", err)
	}
	const script = `mkdir -p src/disk && mount -t tmpfs none src/disk && echo x >src/disk/f &&
		{ "$@"; echo "exit code $?" >&2; } | { read -r ready && umount -l src/disk && cat; }`
	for want, args := range map[string][]string{
		"was unmounted while":  clitest.OnLoopback(clitest.Port(t), "publish", "src", "--expect", "nas"),
		"is no longer mounted": {"track", "src/disk", "dst", "--for", "5s"},
	} {
		cmd := exec.Command("unshare", append([]string{"-rm", "sh", "-c", script, "sh", check.Must(os.Executable())}, args...)...)
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(), clitest.AsProgram+"=1")
		printed := string(check.Must(cmd.CombinedOutput()))
		if !strings.Contains(printed, want) || !strings.Contains(printed, "exit code 1") {
			t.Errorf("want %q and exit code 1 from %s:\n%s", want, args[0], printed)
		}
	}
}

func TestTrackAppliesTheDeletionsOfADiskThatReturns(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if err := exec.Command("unshare", "-rm", "mount", "-t", "tmpfs", "none", t.TempDir()).Run(); err != nil {
		t.Skipf("cannot mount in a namespace: %v", err)
	}
	// A new file makes the source notice each change of the mounts.
	const script = `await() { while read -r line; do case $line in *"$1"*) return; esac; done; exit 1; }
		mkdir -p src/disk disk/sub && echo x >disk/sub/f && mount --bind disk src/disk && { "$@" & echo $! >pid; wait; } | {
			await "DELIVERED disk/sub/f"; umount -l src/disk; echo a >src/a; await "DELIVERED a"; ls dst/disk/sub/f || exit
			rm -r disk/sub; mount --bind disk src/disk; echo b >src/b; await "RETRACTED disk/sub/f"; kill "$(cat pid)"; cat
		} && test ! -e dst/disk/sub`
	for _, flag := range []string{"--archive", "--read-only", "--mirror"} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			cmd := exec.Command("unshare", "-rm", "sh", "-c", script, "sh", check.Must(os.Executable()), "track", "src", "dst", "--for=1m", flag)
			cmd.Dir = t.TempDir()
			cmd.Env = append(os.Environ(), clitest.AsProgram+"=1")
			if printed, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("the copy did not stay until its deletion was seen, or stayed after that: %v\n%s", err, printed)
			}
		})
	}
}

func TestAMirrorMovesNoMountPointAside(t *testing.T) {
	long.Only(t)
	t.Parallel()
	if err := exec.Command("unshare", "-rm", "mount", "-t", "tmpfs", "none", t.TempDir()).Run(); err != nil {
		t.Skipf("cannot mount in a namespace: %v", err)
	}
	const script = `mkdir -p src/lib && echo x >src/lib/f && echo x >src/kept
		"$0" receive inbox --archive --overwrite --name nas "$@" & trap 'kill $!; wait' EXIT
		"$0" publish src --mirror --expect nas "$@" || exit
		echo mine >inbox/src/lib/f && mkdir inbox/src/lib/disk && mount -t tmpfs none inbox/src/lib/disk
		rm -r src/lib && ln -s kept src/lib
		"$0" publish src --mirror --expect nas "$@"; echo "exit code $?, $(cat inbox/src/lib/f)"`
	cmd := exec.Command("unshare", clitest.OnLoopback(clitest.Port(t), "-rm", "sh", "-c", script, check.Must(os.Executable()))...)
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), clitest.AsProgram+"=1")
	printed := string(check.Must(cmd.CombinedOutput()))
	if !strings.Contains(printed, "unmount any disk there") || !strings.Contains(printed, "exit code 1, mine") {
		t.Errorf("the commands have printed:\n%s", printed)
	}
}
