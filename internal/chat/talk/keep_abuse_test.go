package talk

import (
	"fmt"
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestLimitsOnSpaceEvictNoKeptDownloads(t *testing.T) {
	for reason, limits := range map[string]Limits{"--reserve": {Reserve: 900}, "--max-inbox": {Inbox: 100}} {
		f := newFixture(t)
		f.limit(limits, 1000)
		f.must(f.SetKeep(Forever))
		f.enter(bobID, "bob", version)
		r := f.roomRecord("")
		r.File = File{Name: "kept", Size: 25, SHA256: miaID + tomID}
		f.receive(bobID, packet{Record: &r})
		f.must(os.MkdirAll(f.files.Path(""), 0o700))
		f.must(os.WriteFile(f.files.Path(r.File.SHA256), make([]byte, 25), 0o600))
		f.wantLargest(f.admit(miaID, "Mia"), 75, ErrNoSpace, reason)
		check.Equal(t, "kept", f.files.Exists(r.File.SHA256), true)
	}
}

func TestAnArchivedMessageNoLongerWaitsToBeReceived(t *testing.T) {
	f := newFixture(t)
	f.must(f.SetKeep(Forever))
	f.must(f.host.Say(t.Context(), FirstRoom, "alone"))
	f.passMonth()
	m := f.Archived(FirstRoom)[0]
	check.Equal(t, "waits", m.Unreceived, false)
	check.Equal(t, "state", m.State, Failed)
}

func TestAReplyMissesAtMostOneMessageOfEachOtherMember(t *testing.T) {
	f := newFixture(t)
	e := f.history.NewEntry(f.whisperRecord("reply"), 0)
	carol := Address{Node: carolID}
	e.With = []participant{{Address: e.From}, {Address: e.To}, {Address: carol}}
	claimed := []reference{{ID: digest{1}, From: e.To}, {ID: digest{2}, From: carol}, {ID: digest{3}, From: carol}}
	check.Equal(t, "missing", fmt.Sprint(f.unresolved(e, claimed)), fmt.Sprint(claimed[1:2]))
}
