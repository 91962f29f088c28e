//go:build unix

package publish

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

const unownedWarning = "restart that receiver with --adopt"

// restart replaces the receiver with one that has --archive and these flags.
func (l *mirrorLab) restart(flags string) {
	l.receiver.Interrupt()
	l.receiver = clitest.StartReceiver(l.T, l.port, filepath.Dir(l.copy), "lab", strings.Fields("--archive "+flags)...)
}

// mirror runs publish --mirror, which must succeed, and returns all that it has printed.
func (l *mirrorLab) mirror(flags string) string {
	l.Helper()
	args := append([]string{"publish", l.src, "--mirror", "--wait=1m"}, strings.Fields(flags)...)
	code, stdout, stderr := clitest.Execute(l.T, "", clitest.OnLoopback(l.port, args...)...)
	check.Equal(l, "the exit code after "+stdout+stderr, code, 0)
	return stdout + stderr
}

func (l *mirrorLab) wantWarnings(flags string, want int) {
	l.Helper()
	check.Equal(l, "the warnings of unowned files", strings.Count(l.mirror(flags), unownedWarning), want)
}

func TestAnAdoptedTreeIsNotSentAndFollowsItsSource(t *testing.T) {
	t.Parallel()
	for _, flags := range long.Pick([]string{"--expect=lab"}, []string{"--expect=lab", "--to=lab", ""}) {
		t.Run(flags, func(t *testing.T) {
			l := newMirrorLab(t, "--archive")
			l.put(l.src, ".git/HEAD=head link->a empty/")
			l.put(l.copy, "a=a b=b d/c=d/c .git/HEAD=head link->a empty/ notes=mine")
			hosttest.Chmod(t, l.src+"/a", 0o700)
			l.restart("--adopt tree/")
			printed := l.mirror(flags)
			check.Equal(t, "the report in "+printed, strings.Contains(printed, "ADOPTED   5 files"), true)
			check.Equal(t, "the receiver's report", l.receiver.Stderr.Await("has adopted tree"), true)
			check.Equal(t, "a file was sent", strings.Contains(printed, "SENT"), false)
			original, adopted := check.Must(os.Stat(l.src+"/a")), check.Must(os.Stat(l.copy+"/a"))
			check.Equal(t, "the mode", adopted.Mode(), original.Mode())
			check.Equal(t, "the time", adopted.ModTime(), original.ModTime())

			l.restart("")
			l.remove("b", "d", "link", "empty")
			l.put(l.src, ".git/HEAD=next")
			l.wantWarnings(flags, 0)
			l.want(".git/HEAD=next a=a notes=mine")
			hosttest.WantModes(t, l.copy, map[string]string{"d": hosttest.Gone, "empty": hosttest.Gone})
		})
	}
}

func TestAnAdoptedDirectoryWithTheUsersFilesGainsNoPermissions(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	l.put(l.src, "d/sub/x=x e/x=x")
	l.put(l.copy, "a=a d/c=d/c d/sub/x=x d/sub/secret=mine e/x=x")
	for _, dir := range []string{".", "d", "d/sub", "e"} {
		hosttest.Chmod(t, filepath.Join(l.src, dir), 0o750)
		hosttest.Chmod(t, filepath.Join(l.copy, dir), 0o700)
	}
	const private, open = "drwx------", "drwxr-x---"
	l.restart("--adopt tree")
	for range 2 {
		l.mirror("--expect=lab")
		hosttest.WantModes(t, l.copy, map[string]string{".": private, "d": private, "d/sub": private, "e": open})
	}
	check.NoError(t, os.Remove(l.copy+"/d/sub/secret"))
	l.mirror("--expect=lab")
	for _, dir := range []string{".", "d", "d/sub"} {
		hosttest.AwaitMode(t, filepath.Join(l.copy, dir), open)
	}
}

func TestAnAdoptionIsRepeatedOnlyAfterARunWithoutTheFlag(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	l.put(l.copy, "a=a b=b")
	for _, flags := range []string{"--expect=lab", "--to=lab", ""} {
		l.wantWarnings(flags, 1)
	}
	l.restart("--adopt tree")
	l.wantWarnings("--expect=lab", 0)
	l.put(l.src, "same=same")
	l.put(l.copy, "same=same")
	l.wantWarnings("--expect=lab", 1)
	l.restart("--adopt tree")
	l.wantWarnings("--expect=lab", 1)
	l.restart("")
	l.restart("--adopt tree")
	l.wantWarnings("--expect=lab", 0)
	check.NoError(t, os.RemoveAll(l.copy))
	l.restart("--adopt tree")
	l.wantWarnings("--expect=lab", 0)
	l.want("a=a b=b d/c=d/c same=same")
}

func TestOnlyTheFirstPermittedMemberAdopts(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t)
	r := meshtest.NewRoster(t, "ann publish tree/*\nbob publish tree/*\neve publish tree/a", "lab", "ann", "bob", "eve")
	as := func(member string) string { return "--roster=" + r.Dir(member) }
	l.restart(as("lab"))
	l.wantWarnings(as("bob"), 0)
	l.publish("--mirror "+as("ann"), 1, anotherSender)
	l.restart(as("lab") + " --adopt tree")
	l.publish("--mirror --exclude=b --exclude=d "+as("eve"), 1, anotherSender)
	l.wantWarnings(as("ann"), 0)
	check.Equal(t, "the receiver's report", l.receiver.Stderr.Await("ann has adopted tree"), true)
	l.remove("b")
	l.publish("--mirror "+as("bob"), 1, anotherSender)
	l.want("a=a b=b d/c=d/c")
	l.wantWarnings(as("ann"), 0)
	l.want("a=a d/c=d/c")
}

func TestAStandingMirrorWarnsOnceOfUnownedFiles(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	l.put(l.copy, "a=a")
	p := clitest.Start(t, nil, clitest.OnLoopback(l.port, "publish", l.src, "--mirror", "--stay")...)
	hosttest.AwaitFile(t, l.copy+"/b", "b")
	l.remove("b")
	p.Want("DELETED")
	clitest.WantEnd(t, p, p.Interrupt(), 0)
	check.Equal(t, "the warnings", strings.Count(p.Stderr.String(), unownedWarning), 1)
}

func TestAdoptNeedsAnExistingTopDirectory(t *testing.T) {
	t.Parallel()
	inbox := t.TempDir()
	hosttest.WriteFiles(t, inbox, "tree/sub/x", ".hidden/x", "@crew/tree/x", "file")
	hosttest.Symlink(t, "tree", inbox+"/link")
	for name, want := range map[string]string{
		"missing": "no such directory", ".hidden": "hidden", ".filemq": "hidden", "link": "a link or a file", "file": "a link or a file",
		"tree/sub": "not a top directory", "@crew": "not a top directory", ".": "not a top directory", "../x": "not a top directory",
		inbox + "/tree": "not a top directory",
	} {
		r := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "receive", inbox, "--archive", "--adopt=@crew/tree", "--adopt", name)...)
		clitest.WantEnd(t, r, r.Exit(), 1, want)
		check.Equal(t, "the errors", strings.Count(r.Stderr.String(), "--adopt"), 1)
	}
	r := clitest.Start(t, nil, "receive", inbox, "--adopt=tree")
	clitest.WantEnd(t, r, r.Exit(), 2, "--adopt needs --archive")
}

func TestADirectoryThatReplacesAnAdoptedOneIsTheUsers(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, before := range []string{"a=a", "a=a b=b notes=mine"} {
		t.Run(before, func(t *testing.T) {
			l := newMirrorLab(t, "--archive")
			hosttest.Chmod(t, l.src, 0o750)
			l.put(l.copy, before)
			l.restart("--adopt tree")
			l.mirror("--expect=lab")
			check.NoError(t, os.Rename(l.copy, l.copy+".old"))
			hosttest.Mkdir(t, l.copy, 0o700)
			l.restart("--adopt tree")
			l.put(l.src, ".git/hook=x")
			l.publish("--mirror --expect=lab", 1, "a directory that this sender has not created")
			check.Equal(t, "the new directory", hosttest.Mode(l.copy), "drwx------")
		})
	}
}

// A restored tree with a file of the user cannot be told from the user's own checkout of the same project.
func TestARestoredTreeWithTheUsersFileMustBeAdopted(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	l.mirror("--expect=lab")
	l.receiver.Interrupt()
	l.put(l.copy, "notes=mine")
	inbox, backup := filepath.Dir(l.copy), t.TempDir()+"/inbox"
	check.NoError(t, os.Rename(inbox, backup))
	check.NoError(t, os.CopyFS(inbox, os.DirFS(backup)))
	l.put(l.src, ".git/hook=x")

	l.receiver = clitest.StartReceiver(t, l.port, inbox, "lab", "--archive")
	l.publish("--mirror --expect=lab", 1, "a directory that this sender has not created")
	l.receiver.Interrupt()

	l.receiver = clitest.StartReceiver(t, l.port, inbox, "lab", "--archive", "--adopt", filepath.Base(l.copy))
	l.publish("--mirror --expect=lab", 0, "has 4 files")
	clitest.WantFile(t, l.copy+"/.git/hook", "x")
	clitest.WantFile(t, l.copy+"/notes", "mine")
}

func TestAnOldReceiptDoesNotOpenTheUsersDirectory(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	hosttest.Chmod(t, l.src+"/d", 0o750)
	l.mirror("--expect=lab")
	l.put(l.copy, "d/ d/c=mine")
	l.restart("--adopt tree")
	l.publish("--mirror", 1, "tree/d/c: the file was changed here")
	check.Equal(t, "the directory", hosttest.Mode(l.copy+"/d"), "drwx------")
}

func TestAReceiverLeavesTheSourceOnItsOwnHostAlone(t *testing.T) {
	t.Parallel()
	for _, c := range long.Pick([][2]string{{"", "--expect=lab,home"}}, [][2]string{
		{"", "--expect=lab,home"}, {"--overwrite", ""}, {"", "--to=home"}, {"-- true", "--expect=home"},
	}) {
		t.Run(c[0]+" "+c[1], func(t *testing.T) {
			l := newMirrorLab(t, "--archive")
			l.put(l.src, ".git/HEAD=head .git/refs/ link->a")
			hosttest.Chmod(t, l.src+"/a", 0o666)
			args := clitest.OnLoopback(l.port, "receive", filepath.Dir(l.src), "--name=home", "--archive", "--adopt=tree")
			home := clitest.Start(t, nil, append(args, strings.Fields(c[0])...)...)
			home.Want("READY")
			before := disk.VersionOf(check.Must(os.Stat(l.src + "/a")))
			for _, text := range []string{"1", "22"} {
				hosttest.WriteFile(t, l.src+"/b", text)
				printed := l.mirror(c[1])
				check.Equal(t, "the note in "+printed, strings.Count(printed, "is the source itself"), 1)
				check.Equal(t, "the advice to adopt", strings.Contains(printed, unownedWarning), false)
			}
			check.Equal(t, "the source", disk.VersionOf(check.Must(os.Stat(l.src+"/a"))), before)
			check.Equal(t, "an adoption", strings.Contains(home.Stderr.String(), "has adopted"), false)
		})
	}
}

func TestAnUnrelatedMirrorGetsNeitherTheTreeNorAFileIntoIt(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	l.put(l.copy, "a=a mine=mine other=mine")
	l.restart("--adopt tree --overwrite")
	for _, flags := range []string{"", "--expect=lab", "--to=lab", "--force"} {
		l.publish("--mirror "+flags, 1, "nothing was adopted")
		l.want("a=a mine=mine other=mine")
	}
	check.NoError(t, os.Remove(l.copy+"/mine"))
	l.publish("--mirror", 0, "ADOPTED   1 file")
}

func TestATreeThatNeedsSeveralRequestsIsNotSent(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	dir := strings.Repeat(strings.Repeat("x", 200)+"/", 3) // so that fewer files fill a request
	for i := range 900 {
		hosttest.WriteFile(t, fmt.Sprint(l.src, "/", dir, i), "")
	}
	check.NoError(t, os.CopyFS(l.copy, os.DirFS(l.src)))
	l.restart("--adopt tree")
	l.publish("--mirror --expect=lab", 0, "ADOPTED   903 files", "sent 0 times")
}

func TestAGroupKeepsItsAccessToAnAdoptedTree(t *testing.T) {
	l := newMirrorLab(t, "--archive")
	l.put(l.copy, "a=a b=b d/c=d/c")
	for _, tree := range []string{l.src, l.copy} {
		hosttest.Chmod(t, tree+"/d", os.ModeSetgid|0o775)
		hosttest.Chmod(t, tree+"/d/c", 0o664)
		hosttest.Chmod(t, tree+"/a", 0o666)
	}
	l.restart("--adopt tree")
	l.mirror("--expect=lab")
	l.put(l.src, "a=next d/new=new")
	hosttest.Chmod(t, l.src+"/a", 0o666)
	hosttest.Chmod(t, l.src+"/d/new", 0o664)
	l.mirror("--expect=lab")
	hosttest.WantModes(t, l.copy, map[string]string{"a": "-rw-rw-rw-", "d": "dgrwxrwxr-x", "d/c": "-rw-rw-r--", "d/new": "-rw-rw-r--"})
}

func TestAdoptedFilesStayReadableWhenTheirDirectoryOpensLater(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive")
	l.put(l.copy, "a=a b=b d/c=d/c notes=mine")
	for _, tree := range []string{l.src, l.copy} {
		hosttest.Chmod(t, tree+"/a", 0o644)
	}
	hosttest.Chmod(t, l.src, 0o755)
	hosttest.Chmod(t, l.copy, 0o700)
	l.restart("--adopt tree")
	p := clitest.Start(t, nil, clitest.OnLoopback(l.port, "publish", l.src, "--mirror", "--stay")...)
	p.Want("ADOPTED")
	check.NoError(t, os.Remove(l.copy+"/notes"))
	l.remove("b")
	p.Want("DELETED")
	l.put(l.src, "new=new")
	hosttest.AwaitMode(t, l.copy, "drwxr-xr-x")
	hosttest.AwaitMode(t, l.copy+"/a", "-rw-r--r--")
}
