package history

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestReplayRejectsInconsistentEntries(t *testing.T) {
	f := newFixture(t)
	changed := func(r model.Record, change func(*Entry)) journalRecord {
		e := f.NewEntry(r, 0)
		change(e)
		return journalRecord{Entry: e}
	}

	for name, line := range map[string]journalRecord{
		"empty":            {},
		"invalid record":   {Entry: f.NewEntry(model.Record{Room: firstRoom}, 0)},
		"edited text":      changed(f.roomRecord("a"), func(e *Entry) { e.Text = "b" }),
		"moved message":    changed(f.roomRecord("a"), func(e *Entry) { e.SortKey++ }),
		"negative arrival": changed(f.whisperRecord("a"), func(e *Entry) { e.SortKey = -1 }),
	} {
		check.Equal(t, name, f.replay(line), false)
	}
	kept := f.NewEntry(f.roomRecord("kept"), 0)
	dropped := f.NewEntry(f.roomRecord("dropped"), 0)
	for _, line := range []journalRecord{{Entry: kept}, {Entry: dropped}, {Entry: kept}, {Room: firstRoom, Drop: dropped.ID}, {Room: firstRoom, Read: true}} {
		check.Equal(t, "valid line", f.replay(line), true)
	}
	check.Equal(t, "unread", kept.Unread, false)
	f.want(firstRoom, "kept")
}

func TestTheHistoryFileIsCompacted(t *testing.T) {
	f := newFixture(t)
	f.files = &files{dir: t.TempDir()}
	f.receive(f.roomRecord("stored"), 0)
	ephemeral := f.roomRecord("ephemeral")
	ephemeral.Ephemeral = true
	f.receive(ephemeral, 0)

	f.files.lines = 2*2 + compactionSlack - 1
	if c := f.TakeChanges(); c.isWhole || len(c.lines) != 1 {
		t.Errorf("at the limit: %s", model.Encode(c.lines))
	}
	f.MarkRead(firstRoom, func(*Entry) bool { return true })
	if c := f.TakeChanges(); !c.isWhole || len(c.lines) != 2 || c.lines[1].Entry.Text != "stored" {
		t.Errorf("over the limit: %s", model.Encode(c.lines))
	}
	check.Equal(t, "lines", f.files.lines, 2)
}

func TestAFileOfZerosIsRewritten(t *testing.T) {
	zeros := strings.Repeat("\x00", 100)
	for _, text := range []string{"", zeros, `{"version":1}` + "\n" + zeros} {
		f := newFixture(t)
		dir := t.TempDir()
		hosttest.WriteFile(t, filepath.Join(dir, JournalFile), text)
		check.Equal(t, "notices", len(check.Must(f.Load(dir)).Notices), 1)
		check.Equal(t, "the file is replaced", f.TakeChanges().isWhole, true)
	}
}
