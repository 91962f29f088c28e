package talk

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestReplayRejectsInconsistentEntries(t *testing.T) {
	f := newFixture(t)
	changed := func(r record, change func(*entry)) journalRecord {
		e := f.newEntry(r, 0)
		change(e)
		return journalRecord{Entry: e}
	}

	for name, line := range map[string]journalRecord{
		"empty":            {},
		"invalid record":   {Entry: f.newEntry(record{Room: FirstRoom}, 0)},
		"edited text":      changed(f.roomRecord("a"), func(e *entry) { e.Text = "b" }),
		"moved message":    changed(f.roomRecord("a"), func(e *entry) { e.SortKey++ }),
		"negative arrival": changed(f.whisperRecord("a"), func(e *entry) { e.SortKey = -1 }),
	} {
		check.Equal(t, name, f.replay(line), false)
	}
	kept := f.newEntry(f.roomRecord("kept"), 0)
	dropped := f.newEntry(f.roomRecord("dropped"), 0)
	for _, line := range []journalRecord{{Entry: kept}, {Entry: dropped}, {Entry: kept}, {Room: FirstRoom, Drop: dropped.ID}, {Room: FirstRoom, Read: true}} {
		check.Equal(t, "valid line", f.replay(line), true)
	}
	check.Equal(t, "unread", f.want(FirstRoom, "kept")[0].Unread, false)
}

func TestTheHistoryFileIsCompacted(t *testing.T) {
	f := newFixture(t)
	f.state = &state{dir: t.TempDir()}
	bob := f.enter(bobID, "bob", version)
	f.merge(bob, f.roomRecord("stored"), 0)
	ephemeral := f.roomRecord("ephemeral")
	ephemeral.Ephemeral = true
	f.merge(bob, ephemeral, 0)

	f.state.lines = 2*2 + compactionSlack - 1
	if _, lines, whole := f.takeChanges(); whole || len(lines) != 1 {
		t.Errorf("at the limit: %s", model.Encode(lines))
	}
	f.MarkRead(FirstRoom)
	if _, lines, whole := f.takeChanges(); !whole || len(lines) != 2 || lines[1].Entry.Text != "stored" {
		t.Errorf("over the limit: %s", model.Encode(lines))
	}
	check.Equal(t, "lines", f.state.lines, 2)
}

func TestInvalidPartsOfAProfileAreSkipped(t *testing.T) {
	f := newFixture(t)
	f.joined = nil
	f.applyProfile(profile{
		Rooms:    []string{"", longText[:256], longText[:255]},
		Contacts: []*contact{nil, {Who: Who{Member: "bob"}}},
		Guests:   []guestInfo{{ID: ""}, {ID: miaID}},
	}, new(zyre.Config))
	if len(f.joined) != 1 || len(f.contacts) != 1 || len(f.guests) != 1 || !f.hasAuthenticatedNames {
		t.Errorf("rooms %q, contacts %v, guests %v", f.joined, f.contacts, f.guests)
	}
}
