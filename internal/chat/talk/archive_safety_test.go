package talk

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// archiveRegret returns a chat whose first segment has two archived messages, and the ID of the second.
func archiveRegret(t *testing.T) (d *diary, id string) {
	d = newDiary(t, Forever)
	d.say("kept")
	d.say("regretted")
	d.live(5)
	d.must(d.Save())
	return d, d.want(FirstRoom, "kept", "regretted")[1].ID
}

func TestAStaleSegmentDoesNotUndoADeletion(t *testing.T) {
	t.Parallel()
	d, id := archiveRegret(t)
	d.stop()
	path := d.path(history.ArchiveDir, firstSegment)
	stale, err := os.ReadFile(path)
	d.must(err)
	d.start(Options{})
	d.must(d.host.Delete(t.Context(), id))
	d.stop()
	d.must(os.WriteFile(path, stale, 0o600))
	d.start(Options{})
	d.want(FirstRoom, "kept")
	check.Equal(t, "deleted text on disk", d.isOnDisk("regretted"), false)
}

func TestASettingWithoutAPositiveTimeErasesNothing(t *testing.T) {
	t.Parallel()
	d, _ := archiveRegret(t)
	for _, setting := range []string{`{"version":1}`, `{"version":1,"keep":-1}`} {
		d.stop()
		d.must(os.WriteFile(d.path(history.ArchiveDir, history.KeepFile), []byte(setting), 0o600))
		d.start(Options{})
		d.want(FirstRoom, "kept", "regretted")
		d.wantNotice("keeps all messages until you choose again")
	}
}
