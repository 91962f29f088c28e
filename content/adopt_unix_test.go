//go:build unix

package content_test

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/files/mirror"
	"github.com/zyremesh/go-zyre/internal/files/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/naming"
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
	check.Equal(l.t, "the matches of "+entries, string(check.Must(tree.Match(l.t.Context(), originals, isLast))), want)
}

func TestAnInterruptedAdoptionContinuesForTheSameSender(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.match(l.begin(l.ann, mirror.Adopts), "a=a", false, "+")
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
	tree := l.begin(l.ann, mirror.Adopts)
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
	tree := l.begin(l.ann, mirror.Adopts)
	l.match(tree, "../beside/x=beside/x out/x=beside/x in/c=d/c .senders=tree/.senders out->../beside a=other d=d", false, "-------")
	l.match(tree, "in->d d/c=d/c", false, "++")
	check.Equal(t, "the directory with the user's files", hosttest.Mode(l.path("tree")), "drwx------")
}

func TestAReplacedDirectoryIsNotAdopted(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.begin(l.ann, mirror.Adopts)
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
	tree := l.begin(l.ann, mirror.Adopts)
	changed := func(name string) int64 { return disk.VersionOf(check.Must(os.Stat(l.path(name)))).ChangeTime }
	check.Eventually(t, "the file is newer", func() bool {
		hosttest.WriteFiles(t, l.path("tree"), "later", "new/x")
		hosttest.Chmod(t, l.path("tree/new"), 0o700)
		return changed("tree/later") > changed("tree/d/c")
	})
	l.match(tree, "later=later new/x=new/x a=a", false, "--+")
	check.Must(tree.Match(t.Context(), []mirror.Original{{Name: "new", Modes: "755/"}}, false))
	l.must(os.Remove(l.path("tree/new/x")))
	l.begin(l.ann, mirror.Adopts)
	tree.Apply(t.Context(), mirror.Change{Delete: []string{"new/"}})
	check.Equal(t, "the user's directory", hosttest.Mode(l.path("tree/new")), "drwx------")
}

func TestAnAdoptionLeavesTheOtherNamesOfAFileAlone(t *testing.T) {
	l := newAdoptionLab(t)
	snapshot := l.path("snapshot")
	hosttest.Chmod(t, l.path("tree/a"), 0o600)
	l.must(os.Link(l.path("tree/a"), snapshot))
	l.restart("tree")
	l.match(l.begin(l.ann, mirror.Adopts), "a=a", true, "+")
	peer, _ := l.node.Peer(l.ann.ID())
	inbox := content.InboxOf(l.Content, peer).(interface {
		SetModes(context.Context, filemq.Entry) error
	})
	chmod := filemq.Entry{Path: "tree/a", Size: 1, SHA256: sha256.Sum256([]byte("a")), Modes: "700"}
	l.must(inbox.SetModes(t.Context(), chmod))
	check.Equal(t, "the other name", hosttest.Mode(snapshot), "-rw-------")
	l.must(os.Remove(snapshot))
	l.must(inbox.SetModes(t.Context(), chmod))
	check.Equal(t, "the only name", hosttest.Mode(l.path("tree/a")), "-rwx------")
}

func TestALostRecordGivesNobodyTheTree(t *testing.T) {
	l := newAdoptionLab(t)
	l.restart("tree")
	l.begin(l.ann, mirror.Adopts)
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
	l.restart("tree")
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := check.Must(hooks.Of(l.Content).Inbox.Mirror(l.ann.ID(), curve.Key{}, hooks.File{Name: "tree"})).Begin(canceled, true)
	check.Equal(t, "the error", err, context.Canceled)
	check.Equal(t, "the reports", strings.Join(l.reports, ", "), "tree to ann")
	l.restart("tree")
	l.begin(l.bob, mirror.Compares)
	l.match(l.begin(l.ann, mirror.Adopts), "a=a", true, "+")
}
