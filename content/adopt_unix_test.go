//go:build unix

package content_test

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

// An adoptionLab is an inbox with the directory "tree", and the hosts ann and bob, which mirror that.
type adoptionLab struct {
	*station
	mesh     *mesh
	ann, bob *zyre.Node
	reports  []string
}

func newAdoptionLab(t *testing.T) *adoptionLab {
	t.Parallel()
	m := &mesh{t: t}
	l := &adoptionLab{mesh: m, station: m.attach(m.node("nas"), archiving(""))}
	l.ann = m.start(zyre.Config{Name: "ann", Headers: map[string]string{naming.MirrorHeader: "ann"}})
	l.bob = m.start(zyre.Config{Name: "bob", Headers: map[string]string{naming.MirrorHeader: "bob"}})
	check.NoError(t, l.node.WaitFor(t.Context(), func() bool { return len(l.node.Peers()) == 2 }))
	hosttest.WriteFiles(t, l.path("tree"), "a", "b", "d/c")
	return l
}

func (l *adoptionLab) restart(names ...string) {
	l.close()
	l.station = l.mesh.attach(l.node, archiving(l.inbox))
	l.must(hooks.Of(l.Content).Inbox.Adopt(names, func(name, sender string) { l.reports = append(l.reports, name+" to "+sender[:3]) }))
}

func (l *adoptionLab) begin(sender *zyre.Node, want mirror.Invitation) hooks.MirroredTree {
	l.t.Helper()
	tree := check.Must(hooks.Of(l.Content).Inbox.Mirror(sender.ID(), curve.Key{}, hooks.File{Name: "tree"}))
	tree.SetDisks(mirror.Disks{".": mirror.Tag("/")})
	check.Equal(l.t, "the invitation of "+sender.Name(), check.Must(tree.Begin(l.t.Context(), true)), want)
	return tree
}

const refused = "refused"

// handOver gives the tree to a sender, and adopts none of its files.
func (l *adoptionLab) handOver(sender *zyre.Node) hooks.MirroredTree {
	l.t.Helper()
	tree := l.begin(sender, mirror.Adopts)
	l.match(tree, "a=other b=other d/c=other", false, "---")
	return tree
}

// match names entries such as "name=content" and "name->target".
func (l *adoptionLab) match(tree hooks.MirroredTree, entries string, isLast bool, want string) {
	l.t.Helper()
	var originals []mirror.Original
	for entry := range strings.FieldsSeq(entries) {
		name, text, _ := strings.Cut(entry, "=")
		digest := sha256.Sum256([]byte(text))
		if link, target, isLink := strings.Cut(entry, "->"); isLink {
			name, digest = link, treeentry.LinkDigest(target)
		}
		originals = append(originals, mirror.Original{Name: name, SHA256: hex.EncodeToString(digest[:]), Modes: "777/777/644"})
	}
	matches, _, err := tree.Match(l.t.Context(), originals, isLast)
	if errors.Is(err, mirror.ErrUnrelated) {
		matches, err = []byte(refused), nil
	}
	l.must(err)
	check.Equal(l.t, "the matches of "+entries, string(matches), want)
}

func TestAnInterruptedAdoptionContinuesForTheSameSender(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.match(l.handOver(l.ann), "a=a", false, "+")
	l.restart("tree")
	l.match(l.begin(l.bob, mirror.Compares), "d/c=other missing=x a=a b=b", true, "--=-")
	l.restart()
	l.match(l.begin(l.ann, mirror.Adopts), "b=b", true, "+")
	l.match(l.begin(l.ann, mirror.Compares), "a=a b=b d/c=d/c", true, "--=")
	check.Equal(t, "the reports", strings.Join(l.reports, ", "), "tree to ann")
}

func TestASenderThatCannotMatchIsRefusedWhileAnAdoptionIsDue(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	isRefused := func() bool {
		tree := check.Must(hooks.Of(l.Content).Inbox.Mirror(l.ann.ID(), curve.Key{}, hooks.File{Name: "tree"}))
		_, err := tree.Begin(t.Context(), false)
		return err != nil && strings.Contains(err.Error(), "upgrade zyre")
	}
	check.Equal(t, "refused before the adoption", isRefused(), true)
	check.Equal(t, "the reports", len(l.reports), 0)
	tree := l.handOver(l.ann)
	check.Equal(t, "refused during the adoption", isRefused(), true)
	l.match(tree, "a=a", true, "+")
	check.Equal(t, "refused after the adoption", isRefused(), false)
}

func TestAnAdoptionObeysTheRulesForNamesAndLinks(t *testing.T) {
	l := newAdoptionLab(t)
	hosttest.WriteFiles(t, l.inbox, "beside/x", "tree/.senders")
	hosttest.Symlink(t, "../beside", l.path("tree/out"))
	hosttest.Symlink(t, "d", l.path("tree/in"))
	hosttest.Chmod(t, l.path("tree"), 0o700)
	l.restart("tree")
	tree := l.handOver(l.ann)
	l.match(tree, "../beside/x=beside/x out/x=beside/x in/c=d/c .senders=tree/.senders out->../beside a=other d=d", false, "----+--")
	l.match(tree, "in->d d/c=d/c", false, "++")
	check.Equal(t, "the directory with the user's files", hosttest.Mode(l.path("tree")), "drwx------")
}

func TestAReplacedDirectoryIsNotAdopted(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.handOver(l.ann)
	l.must(os.Rename(l.path("tree"), l.path("old")))
	hosttest.WriteFiles(t, l.path("tree"), "a")
	l.match(l.begin(l.ann, mirror.Compares), "a=a", true, "=")
}

func TestADirectoryThatHasGoneIsNoLongerOffered(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.must(os.RemoveAll(l.path("tree")))
	l.begin(l.ann, "")
	hosttest.WriteFiles(t, l.path("tree"), "a")
	l.begin(l.bob, mirror.Compares)
	check.Equal(t, "the reports", len(l.reports), 0)
}

func TestAnUnfinishedAdoptionTakesNothingThatCameLater(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	tree := l.handOver(l.ann)
	changed := func(name string) int64 { return disk.VersionOf(check.Must(os.Stat(l.path(name)))).ChangeTime }
	check.Eventually(t, "the file is newer", func() bool {
		hosttest.WriteFiles(t, l.path("tree"), "later", "new/x")
		hosttest.Chmod(t, l.path("tree/new"), 0o700)
		return changed("tree/later") > changed("tree/d/c")
	})
	l.match(tree, "later=later new/x=new/x a=a", false, "--+")
	_, _, err := tree.Match(t.Context(), []mirror.Original{{Name: "new", Modes: "755/"}}, false)
	l.must(err)
	l.must(os.Remove(l.path("tree/new/x")))
	l.begin(l.ann, mirror.Adopts)
	tree.Apply(t.Context(), mirror.Change{Delete: []string{"new/"}})
	check.Equal(t, "the user's directory", hosttest.Mode(l.path("tree/new")), "drwx------")
}

func (l *adoptionLab) stat(name string) os.FileInfo { return check.Must(os.Lstat(l.path(name))) }

func TestANewModeSeparatesAFileFromItsHardLinks(t *testing.T) {
	l := newAdoptionLab(t)
	for name, mode := range map[string]os.FileMode{"a": 0o644, "b": 0o600} {
		hosttest.Chmod(t, l.path("tree/"+name), mode)
		l.must(os.Link(l.path("tree/"+name), l.path(name)))
	}
	l.must(os.Link(l.path("b"), l.path("tree/twin")))
	written := l.stat("a").ModTime()
	l.restart("tree")
	l.match(l.begin(l.ann, mirror.Adopts), "a=a b=b twin=b", true, "+++")
	check.Equal(t, "a file with the right mode is the same", os.SameFile(l.stat("a"), l.stat("tree/a")), true)

	chmod := entryOf("tree/a", "a", "700")
	chmod.ModTime = time.Unix(1e9, 0)
	l.must(l.viewOf(l.ann).SetModes(t.Context(), chmod))
	hosttest.WantModes(t, l.inbox, map[string]string{
		"a": "-rw-r--r--", "tree/a": "-rwx------", "b": "-rw-------", "tree/b": "-rw-r--r--", "tree/twin": "-rw-r--r--",
	})
	check.Equal(t, "the tree", hosttest.Tree(t, l.path("tree")), "a=a b=b d/c=d/c twin=b")
	check.Equal(t, "the time of the other name", l.stat("a").ModTime(), written)
	check.Equal(t, "the time of the copy", l.stat("tree/a").ModTime(), chmod.ModTime)
}

func TestAFileWithTheRightContentIsNotRewritten(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.match(l.handOver(l.ann), "a=a", true, "+")
	hosttest.WriteFile(t, l.path("tree/a"), "both ends")
	before := l.stat("tree/a")
	l.must(l.deliver(l.ann, "tree/a", "both ends", "700"))
	check.Equal(t, "it is the same file", os.SameFile(before, l.stat("tree/a")), true)
	check.Equal(t, "its mode", hosttest.Mode(l.path("tree/a")), "-rwx------")
	l.must(l.deliver(l.ann, "tree/a", "it is an unmodified copy", ""))
}

func TestALinkOutOfAnAdoptedTreeIsNotMovedAside(t *testing.T) {
	l := newAdoptionLab(t)
	hosttest.Symlink(t, "/usr/bin/python3", l.path("tree/python"))
	hosttest.Symlink(t, "../..", l.path("tree/up"))
	hosttest.Symlink(t, "a", l.path("tree/inner"))
	l.close()
	opt := archiving(l.inbox)
	opt.Overwrite = true
	l.station = l.mesh.attach(l.node, opt)
	l.must(hooks.Of(l.Content).Inbox.Adopt([]string{"tree"}, nil))
	l.handOver(l.ann)
	err := l.deliver(l.ann, "tree/python", "the interpreter", "755")
	check.Equal(t, "the reason", err != nil && strings.Contains(err.Error(), "stays as it is"), true)
	check.Equal(t, "the link", check.Must(os.Readlink(l.path("tree/python"))), "/usr/bin/python3")
	l.must(l.deliver(l.ann, "tree/inner", "a file", "644"))

	l.must(l.deliver(l.ann, "created/a", "a", "755/644"))
	hosttest.Symlink(t, "/usr/bin/python3", l.path("created/python"))
	l.must(l.deliver(l.ann, "created/python", "only an adopted tree keeps it", "755/755"))
}

func TestALostRecordGivesNobodyTheTree(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.handOver(l.ann)
	l.close()
	l.must(os.Truncate(l.path(".filemq/adoptions"), 0))
	for range 2 {
		l.restart("tree")
		l.begin(l.bob, mirror.Compares)
	}
	l.restart()
	l.restart("tree")
	l.begin(l.bob, mirror.Adopts)
}

func TestAnInterruptedHandOverContinuesForTheSameSender(t *testing.T) {
	l := newAdoptionLab(t)
	l.close()
	l.station = l.mesh.attach(l.node, archiving(l.inbox))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	l.must(hooks.Of(l.Content).Inbox.Adopt([]string{"tree"}, func(string, string) { cancel() }))
	_, _, err := l.begin(l.ann, mirror.Adopts).Match(ctx, []mirror.Original{{Name: "a", SHA256: "00"}, {Name: "b", SHA256: "00"}}, false)
	check.Equal(t, "the error", err, context.Canceled)
	l.restart("tree")
	l.begin(l.bob, mirror.Compares)
	l.match(l.begin(l.ann, mirror.Adopts), "a=a b=b", true, "++")
}

func TestATreeGoesOnlyToASenderWithMostOfItsPaths(t *testing.T) {
	l := newAdoptionLab(t)
	hosttest.WriteFiles(t, l.path("tree"), "e", ".git/1", ".git/2", ".git/3")
	l.restart("tree")
	for _, entries := range []string{"x=x y=y z=z", "a=a b=b", "a=a a=a ./b=b ../tree/e=e d=d", "a=a .git/1=.git/1 .git/2=.git/2 .git/3=.git/3"} {
		l.match(l.begin(l.bob, mirror.Adopts), entries, true, refused)
	}
	l.match(l.begin(l.bob, mirror.Adopts), "a=a b=b", false, "??")
	l.match(l.begin(l.bob, mirror.Adopts), "e=e", true, refused)
	check.Equal(t, "the reports", len(l.reports), 0)

	tree := l.begin(l.ann, mirror.Adopts)
	l.match(tree, "a=a missing=x", false, "??")
	l.match(tree, "b=other e=e", true, "-+")
	l.match(l.begin(l.ann, mirror.Compares), "a=a e=e d/c=d/c", true, "--=")
	check.Equal(t, "the reports", strings.Join(l.reports, ", "), "tree to ann")
}

func TestATreeWithoutVisibleFiles(t *testing.T) {
	l := newAdoptionLab(t)
	l.must(os.RemoveAll(l.path("tree")))
	hosttest.WriteFiles(t, l.path("tree"), "d/.env")
	l.restart("tree")
	l.match(l.begin(l.ann, mirror.Adopts), "x=x", true, refused)
	l.must(os.Remove(l.path("tree/d/.env")))
	l.match(l.begin(l.ann, mirror.Adopts), "x=x", true, "-")
	check.Equal(t, "the reports", strings.Join(l.reports, ", "), "tree to ann")
}

// A senderView is the inbox as the FILEMQ client of one sender sees it.
type senderView interface {
	filemq.Store
	SetModes(context.Context, filemq.Entry) error
}

func (l *adoptionLab) viewOf(sender *zyre.Node) senderView {
	peer, _ := l.node.Peer(sender.ID())
	return content.InboxOf(l.Content, peer).(senderView)
}

func entryOf(name, text, modes string) filemq.Entry {
	return filemq.Entry{Path: name, Size: int64(len(text)), SHA256: sha256.Sum256([]byte(text)), Modes: modes}
}

func (l *adoptionLab) deliver(sender *zyre.Node, name, text, modes string) error {
	e := entryOf(name, text, modes)
	p, err := l.viewOf(sender).Create(l.t.Context(), e)
	if err != nil {
		return err
	}
	check.Must(p.WriteAt([]byte(text), 0))
	_, err = p.Commit(l.t.Context(), e)
	return err
}

func TestASenderCannotMakeUpAMajority(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	for _, name := range []string{"1", "2", "3", "4"} {
		l.must(l.deliver(l.bob, "tree/"+name, name, ""))
	}
	l.match(l.begin(l.bob, mirror.Adopts), "1=1 2=2 3=3 4=4", true, refused)
	check.Equal(t, "its mirror is refused a file", l.deliver(l.bob, "tree/5", "5", "") != nil, true)
	check.Equal(t, "and a directory", l.viewOf(l.bob).SetModes(t.Context(), filemq.Entry{Path: "tree/6", Modes: "755/755/"}) != nil, true)
	l.match(l.begin(l.ann, mirror.Adopts), "a=a b=b", true, "++")
}

func TestAMirrorKeepsItsOwnTreeHoweverManyFilesTheUserHasAdded(t *testing.T) {
	l := newAdoptionLab(t)
	l.must(os.RemoveAll(l.path("tree")))
	l.begin(l.ann, "")
	l.must(l.deliver(l.ann, "tree/a", "a", ""))
	hosttest.WriteFiles(t, l.path("tree"), "b", "c")
	l.restart("tree")
	check.Must(hooks.Of(l.Content).Inbox.Mirror(l.bob.ID(), curve.Key{}, hooks.File{Name: "other"})).SetDisks(mirror.Disks{".": mirror.Tag("/")})
	l.must(l.deliver(l.bob, "tree/late", "late", ""))
	l.match(l.begin(l.bob, mirror.Adopts), "a=a late=late", true, refused)
	l.match(l.begin(l.ann, mirror.Adopts), "a=a", true, "+")
}

func (l *adoptionLab) isSource(tree hooks.MirroredTree, claimant curve.Key, dir string) bool {
	return check.Must(tree.IsSource(disk.Identity(dir, claimant.String()), false))
}

func TestNobodyCanAdoptASourceOrReplayItsIdentity(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	check.Equal(t, "a replayed identity", l.isSource(l.begin(l.bob, mirror.Adopts), curve.Key{1}, l.path("tree")), false)
	check.Equal(t, "it is the source", l.isSource(l.begin(l.ann, mirror.Adopts), curve.Key{}, l.path("tree")), true)
	l.begin(l.bob, mirror.Compares)
	l.restart("tree")
	l.begin(l.bob, mirror.Compares)
}

func TestASenderChangesNothingInItsOwnSource(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	tree := l.handOver(l.ann) // as release 0.9.0 may have done
	l.match(tree, "a=a", true, "+")
	before := hosttest.Mode(l.path("tree/a"))
	check.Equal(t, "it is the source", l.isSource(tree, curve.Key{}, l.path("tree")), true)
	l.must(l.viewOf(l.ann).SetModes(t.Context(), entryOf("tree/a", "a", "700")))
	for _, name := range []string{"tree/a", "tree/.deleted"} {
		l.must(l.deliver(l.ann, name, "outdated", ""))
	}
	check.Equal(t, "the tree", hosttest.Tree(t, l.path("tree")), "a=a b=b d/c=d/c")
	check.Equal(t, "the mode", hosttest.Mode(l.path("tree/a")), before)

	check.Equal(t, "another directory is the source", l.isSource(tree, curve.Key{}, t.TempDir()), false)
	l.must(l.deliver(l.ann, "tree/a", "new", ""))
	check.Equal(t, "the copy", hosttest.Tree(t, l.path("tree")), "a=new b=b d/c=d/c")
}

func TestAnAdoptionLeavesTheGroupItsWriteAccess(t *testing.T) {
	l := newAdoptionLab(t)
	hosttest.Chmod(t, l.path("tree"), 0o775)
	hosttest.Chmod(t, l.path("tree/d"), os.ModeSticky|0o777)
	l.restart("tree")
	tree := l.handOver(l.ann)
	l.match(tree, "d/c=d/c", false, "+")
	const elsewhere = ":54321" // The group has another ID at the sender.
	_, _, err := tree.Match(t.Context(), []mirror.Original{{Name: "d", Modes: "755/"}, {Name: ".", Modes: "775" + elsewhere + "/"}}, true)
	l.must(err)
	hosttest.WantModes(t, l.inbox, map[string]string{"tree": "drwxrwxr-x", "tree/d": "dtrwxr-xr-x"})
	for c := range tree.Copies(t.Context()) {
		listed := check.Must(mirror.ParseCopy(string(c.Append(nil))))
		check.Equal(t, c.Name+" is listed as adopted", listed.IsAdopted, true)
	}
}
