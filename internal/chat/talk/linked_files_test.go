package talk

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// linkedDiary returns a stopped chat, and the digests of its attachments by their content. As in releases 0.5.0 to
// 0.9.0, the archive has those files too, and also one whose message was deleted.
func linkedDiary(t *testing.T, contents ...string) (*diary, map[string]string) {
	d := newDiary(t, Forever)
	sums := map[string]string{}
	for _, content := range contents {
		d.must(d.host.Attach(t.Context(), FirstRoom, "file", strings.NewReader(content)))
		sums[content] = d.host.Messages(FirstRoom, 1)[0].File.SHA256
	}
	d.stop()
	d.must(os.Mkdir(d.linkPath(""), 0o700))
	for content, sum := range sums {
		hosttest.WriteFile(t, d.linkPath(sum), content)
	}
	hosttest.WriteFile(t, d.linkPath(strings.Repeat("0", 64)), "regretted")
	return d, sums
}

func (d *diary) linkPath(name string) string { return d.path(history.ArchiveDir, filesDir, name) }

func (d *diary) wantRestored(sums map[string]string) {
	d.t.Helper()
	for content, sum := range sums {
		check.Equal(d.t, "attachment", string(check.Must(os.ReadFile(d.path(filesDir, sum)))), content)
	}
	check.Equal(d.t, "stored files", len(check.Must(os.ReadDir(d.path(filesDir)))), len(sums))
	_, err := os.Stat(d.linkPath(""))
	check.Equal(d.t, "the links are removed", os.IsNotExist(err), true)
}

// A crash can leave each file in either directory, or in both.
func TestLinkedFilesAreRestoredAfterAnyInterruption(t *testing.T) {
	t.Parallel()
	d, sums := linkedDiary(t, "in both", "only linked", "only stored", "with a damaged link")
	d.must(os.Remove(d.path(filesDir, sums["only linked"])))
	d.must(os.Remove(d.linkPath(sums["only stored"])))
	hosttest.WriteFile(t, d.linkPath(sums["with a damaged link"]), "")
	d.start(Options{})
	d.wantRestored(sums)
}

func TestLinkedFilesStayUntilTheyCanBeRestored(t *testing.T) {
	t.Parallel()
	d, sums := linkedDiary(t, "precious")
	d.must(os.RemoveAll(d.path(filesDir)))
	d.start(Options{History: Private}) // it cannot know which are still needed
	d.stop()

	hosttest.WriteFile(t, d.path(filesDir), "not a directory")
	d.start(Options{})
	d.wantNotice("Some attachments may be unavailable")
	d.want(FirstRoom, "")
	d.stop()

	d.must(os.Remove(d.path(filesDir)))
	d.start(Options{})
	d.wantRestored(sums)
}

func TestALinkThatCannotBeMovedIsNotRemoved(t *testing.T) {
	t.Parallel()
	d, sums := linkedDiary(t, "precious")
	link := d.linkPath(sums["precious"])
	stored := d.path(filesDir, sums["precious"])
	// Not even root can move a directory over a symbolic link.
	d.must(errors.Join(os.Remove(link), os.Mkdir(link, 0o700), os.Remove(stored)))
	if err := os.Symlink("missing", stored); err != nil {
		t.Skip(err)
	}
	d.start(Options{})
	d.wantNotice("Some attachments may be unavailable")
	check.Must(os.Stat(link))
}

func TestTheLinkedFilesOfAnEarlierHistoryAreRestored(t *testing.T) {
	t.Parallel()
	d, sums := linkedDiary(t, "precious")
	d.must(os.RemoveAll(d.path(filesDir)))
	d.must(check.Must(d.openDormant(d.state.mesh)).lock.Close())
	d.wantRestored(sums)
}
