//go:build unix

package publish

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// put replaces entries of dir. Each is "name=content", "name->target", or "name/" for an empty directory.
func (l *mirrorLab) put(dir, entries string) {
	for entry := range strings.FieldsSeq(entries) {
		if name, target, isLink := strings.Cut(entry, "->"); isLink {
			check.NoError(l, os.RemoveAll(filepath.Join(dir, name)))
			hosttest.Symlink(l.T, target, filepath.Join(dir, name))
		} else if name, isDir := strings.CutSuffix(entry, "/"); isDir {
			hosttest.ReplaceEntry(l.T, filepath.Join(dir, name), "/")
		} else {
			name, text, _ := strings.Cut(entry, "=")
			hosttest.ReplaceEntry(l.T, filepath.Join(dir, name), text)
		}
	}
}

var asidePrefix = regexp.MustCompile(`[0-9-]+/(tree|run)/`)

func wantAside(t *testing.T, inbox, want string) {
	t.Helper()
	got := ""
	if dir := inbox + "/.filemq/aside"; hosttest.Mode(dir) != hosttest.Gone {
		got = asidePrefix.ReplaceAllString(hosttest.Tree(t, dir), "")
	}
	check.Equal(t, "what was moved aside", got, want)
}

func (l *mirrorLab) wantAside(want string) {
	l.Helper()
	wantAside(l.T, filepath.Dir(l.copy), want)
}

func (h *sceneHost) wantAside(t *testing.T, want string) {
	t.Helper()
	wantAside(t, *h.dir.Load(), want)
}

func TestAChangeOfTypeLosesNoEdit(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, c := range map[string]struct{ user, source, aside, deleted string }{
		"directory to link":      {"d/c=mine d/cache/x=new", "d->a", "d/c=mine d/cache/x=new", "1 deleted"},
		"directory to file":      {"d/link->/etc", "d=file", "d/link->/etc", "2 deleted"},
		"an unmodified one":      {"", "d->a", "", "2 deleted"},
		"file to directory":      {"a=mine", "a/ a/x=x", "a=mine", "0 deleted"},
		"file to empty one":      {"a=mine", "a/", "a=mine", "0 deleted"},
		"file to link":           {"a=mine", "a->b", "a=mine", "0 deleted"},
		"an unmodified file":     {"", "a->b", "", "0 deleted"},
		"the user's link":        {"a->mine", "a->b", "a->mine", "0 deleted"},
		"the user's link, again": {"a->mine", "a/ a/x=x", "a->mine", "0 deleted"},
		"link to link":           {"link->mine", "link->b", "link->mine", "0 deleted"},
		"link to file":           {"link=mine", "link=file", "link=mine", "0 deleted"},
		"the user's directory":   {"new/x=mine", "new=file", "new/x=mine", "0 deleted"},
		"file to file":           {"a=mine", "a=file", "", "0 deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newMirrorLab(t, "--archive", "--overwrite")
			l.put(l.src, "link->a d/other=other")
			l.publish("--mirror --expect=lab", 0)
			l.put(l.copy, c.user)
			l.put(l.src, c.source)
			l.publish("--mirror --expect=lab", 0, c.deleted)
			l.want(hosttest.Tree(t, l.src))
			l.wantAside(c.aside)
			if receipts := string(check.Must(os.ReadFile(filepath.Dir(l.copy) + "/.senders"))); c.source == "d->a" {
				check.Equal(t, "the receipt is withdrawn", strings.Contains(receipts, `{"name":"tree/d/c"}`), true)
			}
		})
	}
}

func TestAChangeOfTypeFailsBeforeAnythingMoves(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, c := range map[string]struct {
		flags   string
		prepare func(*mirrorLab)
		want    string
	}{
		"without --overwrite": {"--archive --allow=any", func(*mirrorLab) {}, "a=a b=b d/c=mine"},
		"another sender's file": {"--archive --allow=any --overwrite", func(l *mirrorLab) {
			key := l.TempDir() + "/other"
			clitest.Execute(l.T, "", "keygen", key)
			clitest.WantPublish(l.T, l.port, []string{l.src + "/a", "--as=tree/d/theirs", "--expect=lab", "--allow=any", "--cert=" + key}, 0)
		}, "a=a b=b d/c=mine d/theirs=a"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newMirrorLab(t, strings.Fields(c.flags)...)
			l.publish("--mirror --expect=lab --allow=any", 0)
			c.prepare(l)
			l.put(l.copy, "d/c=mine")
			l.put(l.src, "d->a")
			l.publish("--mirror --expect=lab --allow=any", 1, "the mirror cannot delete")
			l.want(c.want)
			l.wantAside("")
		})
	}
}

func TestOnlyEditsAreMovedOutOfTheUsersTree(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive", "--overwrite")
	l.put(l.copy, "mine/x=mine empty/")
	l.publish("--mirror --expect=lab", 0)
	l.put(l.copy, "d/c=edit")
	l.put(l.src, "d=file mine=file empty=file")
	l.publish("--mirror --expect=lab", 1)
	l.want("a=a b=b d=file mine/x=mine")
	hosttest.WantDir(t, l.copy+"/empty")
	l.wantAside("d/c=edit")
}

func TestALateReceiverGetsNoDeletedDirectory(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--preserve")
	l.put(l.src, "gone/ kept/")
	p := clitest.Start(t, nil, clitest.OnLoopback(l.port, "publish", l.src, "--stay")...)
	hosttest.AwaitMode(t, l.copy+"/gone", hosttest.Mode(l.src+"/gone"))
	l.remove("gone")
	for _, mode := range []os.FileMode{0o750, 0o700} { // The second check certainly follows the removal.
		hosttest.Chmod(t, l.src+"/kept", mode)
		hosttest.AwaitMode(t, l.copy+"/kept", hosttest.Mode(l.src+"/kept"))
	}
	late := t.TempDir()
	clitest.StartReceiver(t, l.port, late, "late", "--preserve")
	hosttest.AwaitMode(t, late+"/tree/kept", hosttest.Mode(l.src+"/kept"))
	hosttest.AwaitFile(t, late+"/tree/a", "a")
	check.Equal(t, "the deleted directory", hosttest.Mode(late+"/tree/gone"), hosttest.Gone)
	l.put(l.src, "gone/")
	hosttest.AwaitMode(t, late+"/tree/gone", hosttest.Mode(l.src+"/gone"))
	clitest.WantEnd(t, p, p.Interrupt(), 0)
}

func TestNothingIsLostForARefusedFile(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive", "--overwrite", "--max-file=5")
	l.publish("--mirror --expect=lab", 0)
	l.put(l.copy, "d/notes=mine")
	l.put(l.src, "d=too-large")
	l.publish("--mirror --expect=lab", 1)
	l.want("a=a b=b")
	l.wantAside("d/notes=mine")
}

func TestUnmarkedCopiesGiveWayBesideAnEdit(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive", "--overwrite")
	l.put(l.src, "d/other=other")
	l.publish("--archive --expect=lab", 0)
	l.put(l.copy, "d/c=mine")
	l.put(l.src, "d->a")
	l.publish("--mirror --expect=lab", 0, "1 deleted")
	l.want("a=a b=b d->a")
	l.wantAside("d/c=mine")
	l.receiver.Want(`"RETRACTED"`)
	check.Equal(t, "the edit is reported", l.receiver.Stderr.Await("moved a file aside"), true)
}

func TestAnEditThatIsMovedAsideIsRetracted(t *testing.T) {
	long.Only(t)
	l := newMirrorLab(t, "--archive", "--overwrite")
	l.publish("--mirror --expect=lab", 0)
	l.put(l.copy, "a=mine")
	l.put(l.src, "a/")
	l.publish("--mirror --expect=lab", 0, "0 deleted")
	l.wantAside("a=mine")
	l.receiver.Want(`"RETRACTED"`)
}
