//go:build long

package talk

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestALostFileNeverShortensTheRetention(t *testing.T) {
	t.Parallel()
	setting := filepath.Join(history.ArchiveDir, history.KeepFile)
	truncate := func(path string) error { return os.Truncate(path, 5) }
	zero := func(path string) error { return os.WriteFile(path, make([]byte, 60), 0o600) }
	empty := func(path string) error { return os.WriteFile(path, []byte(`{"version":1}`), 0o600) }
	for name, c := range map[string]struct {
		file   string
		lose   func(path string) error
		notice string
	}{
		"missing setting":   {setting, os.Remove, "is missing, so this chat keeps all messages"},
		"truncated setting": {setting, truncate, "so this chat keeps all messages"},
		"zeroed setting":    {setting, zero, "so this chat keeps all messages"},
		"empty setting":     {setting, empty, "is kept as keep.json.damaged, so this chat keeps all messages"},
		"missing profile":   {profileFile, os.Remove, ""},
		"zeroed profile":    {profileFile, zero, "have been reset"},
		"missing history":   {history.JournalFile, os.Remove, ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDiary(t, 90*day)
			d.say("kept")
			d.live(5)
			d.stop()
			check.NoError(t, c.lose(d.path(c.file)))
			d.start(Options{})
			d.wantNotice(c.notice)
			d.restart(Options{})
			d.want(FirstRoom, "kept")
		})
	}
}

func TestALostSettingIsNoticedBeforeAnyMessageExpires(t *testing.T) {
	t.Parallel()
	d := newDiary(t, 90*day)
	d.say("recent")
	d.stop()
	check.NoError(t, os.Remove(d.path(history.ArchiveDir, history.KeepFile)))
	d.start(Options{})
	d.wantNotice("is missing, so this chat keeps all messages")
}

func TestAnUnreadableSettingIsLeftAloneWithItsMessages(t *testing.T) {
	t.Parallel()
	for _, name := range []string{filepath.Join(history.ArchiveDir, history.KeepFile), history.ArchiveDir, profileFile, history.JournalFile, identityFile} {
		d, _ := archiveRegret(t)
		d.stop()
		target := filepath.Join(t.TempDir(), "unmounted")
		if err := os.Symlink(target, d.path("link")); err != nil {
			t.Skip(err)
		}
		check.NoError(t, os.Rename(d.path(name), target+"-away"))
		check.NoError(t, os.Rename(d.path("link"), d.path(name)))
		d.start(Options{})
		d.wantNotice("dangling symbolic link")
		d.stop()
		check.NoError(t, os.Rename(target+"-away", target))
		d.start(Options{})
		d.want(FirstRoom, "kept", "regretted")
	}
}

func TestStateWithOnlyNotesKeepsTheDefault(t *testing.T) {
	t.Parallel()
	d := newDiary(t, 0)
	d.live(6)
	d.restart(Options{})
	check.Equal(t, "archived notes", len(d.Archived(Whispers)) > 0, true)
	check.Equal(t, "setting", d.Keep(), DefaultKeep)
}

func TestChoosingForeverReplacesALostSetting(t *testing.T) {
	t.Parallel()
	d, _ := archiveRegret(t)
	d.stop()
	check.NoError(t, os.Remove(d.path(history.ArchiveDir, history.KeepFile)))
	d.start(Options{Keep: Forever})
	d.restart(Options{})
	check.Equal(t, "the setting is saved", d.isOnDisk(fmt.Sprint(`"keep":`, int64(Forever))), true)
}

func TestTheDefaultQuotaSparesKeptAttachments(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("needs sparse files")
	}
	d := newDiary(t, Forever)
	check.NoError(t, d.host.Attach(t.Context(), FirstRoom, "video", strings.NewReader("x")))
	path := d.files.Path(d.host.Messages(FirstRoom, -1)[0].File.SHA256)
	size := d.files.Quota() + 1
	d.stop()
	check.NoError(t, os.Truncate(path, size)) // as if a run with a larger Limits.Upload had stored it
	d.start(Options{})
	d.cleanUpFiles()
	_, err := os.Stat(path)
	check.NoError(t, err)
}

// Otherwise, each interrupted transfer could raise the quota of the next run.
func TestIncompleteFilesDoNotRaiseTheQuota(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("needs sparse files")
	}
	d := newDiary(t, Forever)
	check.NoError(t, d.host.Attach(t.Context(), FirstRoom, "video", strings.NewReader("x")))
	quota := d.files.Quota()
	d.stop()
	for _, suffix := range []string{".part", ".upload"} {
		path := d.path("files", "left"+suffix)
		check.NoError(t, os.WriteFile(path, nil, 0o600))
		check.NoError(t, os.Truncate(path, quota))
	}
	d.start(Options{})
	check.Equal(t, "quota", d.files.Quota(), quota)
}

func TestErasureRemovesEveryDamagedCopy(t *testing.T) {
	t.Parallel()
	d, id := archiveRegret(t)
	d.stop()
	target := filepath.Join(d.root, "elsewhere")
	check.NoError(t, os.Rename(d.path(history.JournalFile), target))
	if err := os.Symlink(target, d.path(history.JournalFile)); err != nil {
		t.Skip(err)
	}
	copies := []string{
		target + ".damaged", target + ".damaged-latest", d.path(boxFile + ".damaged-latest-wal"),
		d.path(history.ArchiveDir, firstSegment+".damaged-latest"),
	}
	for _, path := range copies {
		hosttest.WriteFile(t, path, "regretted")
	}
	d.start(Options{})
	check.NoError(t, d.host.Delete(t.Context(), id))
	for _, path := range copies {
		_, err := os.Stat(path)
		check.Equal(t, path+" is removed", os.IsNotExist(err), true)
	}
}
