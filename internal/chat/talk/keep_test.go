package talk

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

const day = 24 * time.Hour

// A diary is a chat with a state directory, whose clock the test sets.
type diary struct {
	*Chat
	t     testing.TB
	root  string
	clock atomic.Int64 // in Unix microseconds
}

func newDiary(t testing.TB, keep time.Duration) *diary {
	d := &diary{t: t, root: t.TempDir()}
	d.clock.Store(time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC).UnixMicro())
	d.start(Options{Keep: keep})
	t.Cleanup(d.stop)
	return d
}

func (d *diary) must(err error) {
	d.t.Helper()
	check.NoError(d.t, err)
}

func (d *diary) start(opt Options) {
	d.t.Helper()
	opt.Dir = d.root
	opt.Now = func() time.Time { return time.UnixMicro(d.clock.Load()) }
	var err error
	d.Chat, err = Start(d.t.Context(), zyre.Config{Name: "ann", Interface: "lo", BeaconPort: -1}, opt)
	d.must(err)
}

func (d *diary) stop() {
	d.Close(context.Background())
	d.node.Close(context.Background())
}

func (d *diary) restart(opt Options) {
	d.t.Helper()
	d.stop()
	d.start(opt)
}

func (d *diary) advance(by time.Duration) { d.clock.Add(by.Microseconds()) }

func (d *diary) tidy() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.cleanUp()
}

func (d *diary) say(text string)  { d.must(d.host.Say(d.t.Context(), FirstRoom, text)) }
func (d *diary) note(text string) { d.must(d.host.Whisper(d.t.Context(), d.host.Self(), text)) }

// live passes some weeks, in each of which there is a message and a note.
func (d *diary) live(weeks int) {
	for range weeks {
		d.advance(7 * day)
		d.say("filler")
		d.note("filler")
		d.tidy()
	}
}

// want checks the messages of a room, without the filler.
func (d *diary) want(room string, want ...string) []Message {
	d.t.Helper()
	messages := slices.DeleteFunc(d.host.Messages(room, -1), func(m Message) bool { return m.Text == "filler" })
	if got := texts(messages); !slices.Equal(got, want) {
		d.t.Fatalf("the room %q has %q, want %q", room, got, want)
	}
	return messages
}

func (d *diary) wantNotice(text string) {
	d.t.Helper()
	var notices []string
	for _, ev := range d.events.Take() {
		if ev.Kind == Notice {
			notices = append(notices, ev.Text)
		}
	}
	wantContains(d.t, strings.Join(notices, "\n"), text)
}

func (d *diary) path(names ...string) string {
	return filepath.Join(d.root, OpenMeshDir, filepath.Join(names...))
}

// isOnDisk saves the chat, and reports whether any of its files contains a text.
func (d *diary) isOnDisk(text string) bool {
	d.must(d.Save())
	d.state.saving.Lock()
	defer d.state.saving.Unlock()
	for _, pattern := range []string{"*", "*/*", "*/*/*"} {
		paths, _ := filepath.Glob(d.path(pattern))
		for _, path := range paths {
			if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(text)) {
				return true
			}
		}
	}
	return false
}

// rewriteAsReleased removes the lines with a text from the history file, as release 0.4.0 would.
func (d *diary) rewriteAsReleased(without string) {
	text, err := os.ReadFile(d.path(history.JournalFile))
	d.must(err)
	lines := slices.Collect(bytes.Lines(text))
	lines[0] = []byte(`{"version":1}` + "\n")
	lines = slices.DeleteFunc(lines, func(line []byte) bool { return bytes.Contains(line, []byte(without)) })
	d.must(os.WriteFile(d.path(history.JournalFile), slices.Concat(lines...), 0o600))
}

func TestNotesOutliveMessages(t *testing.T) {
	t.Parallel()
	d := newDiary(t, 0)
	d.say("gossip")
	d.note("safe code")
	d.live(5)
	d.restart(Options{})
	d.want(FirstRoom)
	note := d.want(Whispers, "safe code")[0]
	check.Equal(t, "found", len(search(d.host, "safe", 9)), 1)
	check.Equal(t, "expired text on disk", d.isOnDisk("gossip"), false)

	d.must(d.host.Delete(t.Context(), note.ID))
	check.Equal(t, "deleted text on disk", d.isOnDisk("safe code"), false)
}

func TestTheSettingIsSavedAndShorteningIsCounted(t *testing.T) {
	t.Parallel()
	d := newDiary(t, Forever)
	d.say("ancient")
	d.live(10)
	d.say("old")
	d.live(6)
	d.restart(Options{})
	check.Equal(t, "setting", d.Keep(), Forever)
	d.want(FirstRoom, "ancient", "old")
	check.Equal(t, "expiring at the limit", d.Expiring(112*day), 0)
	check.Equal(t, "expiring", d.Expiring(112*day-time.Millisecond), 1)

	d.restart(Options{Keep: 100 * day})
	d.wantNotice("for 100 days instead of forever, which deletes 2 older messages")
	d.want(FirstRoom, "old")
	check.Equal(t, "on disk", d.isOnDisk("ancient"), false)

	d.must(d.SetKeep(time.Hour))
	check.Equal(t, "messages", len(d.host.Messages(FirstRoom, -1)), 1)
	check.Equal(t, "notes", len(d.host.Messages(Whispers, -1)), 16)
	d.advance(2 * time.Hour)
	d.restart(Options{})
	check.Equal(t, "messages in an idle room", len(d.host.Messages(FirstRoom, -1)), 0)
}

func TestAClockThatJumpsErasesNothingForADay(t *testing.T) {
	t.Parallel()
	d := newDiary(t, 90*day)
	d.say("kept")
	d.live(6)
	const jump = 3650 * day
	d.advance(jump)
	d.restart(Options{Keep: 90 * day})
	d.wantNotice("If the date is wrong")
	d.advance(clockGrace)
	d.restart(Options{})
	d.want(FirstRoom, "kept")

	d.advance(-jump)
	d.tidy()
	d.advance(jump) // this time, the chat was really off for that long
	d.tidy()
	d.want(FirstRoom, "kept")
	d.advance(clockGrace + time.Second)
	d.restart(Options{})
	d.want(FirstRoom)
}

func TestAMessageFrom1970IsKeptByTheTimeOfItsRoom(t *testing.T) {
	d := newDiary(t, 90*day)
	d.say("filler")
	now := d.clock.Swap(0)
	d.say("after a boot")
	d.clock.Store(now)
	d.live(10)
	d.want(FirstRoom, "after a boot")
	d.live(4)
	d.want(FirstRoom)
}

func TestPagesSpanTheArchive(t *testing.T) {
	d := newDiary(t, Forever)
	mia, err := d.Admit(miaID, "Mia")
	d.must(err)
	mia.Watch()
	var want []string
	for i := range 20 {
		want = append(want, fmt.Sprint(i))
		d.advance(7 * day)
		d.say(want[i])
	}
	d.tidy()
	var paged []Message
	for page := d.host.Messages(FirstRoom, 3); len(page) > 0; page = d.host.Before(FirstRoom, page[0].Order, 3) {
		paged = append(page, paged...)
	}
	check.Equal(t, "pages", fmt.Sprint(texts(paged)), fmt.Sprint(want))
	near, hasOlder, hasNewer := d.host.Around(roomPrefix+FirstRoom, paged[10].Order, 2)
	check.Equal(t, "around", fmt.Sprint(texts(near), hasOlder, hasNewer), "[8 9 10 11 12] true true")

	wantTexts(t, mia, FirstRoom, want[15:]...)
	_, isVisible := mia.Message(paged[0].ID)
	check.Equal(t, "a guest sees an archived message", isVisible, false)
	check.Equal(t, "a guest finds", len(search(mia, "ann", 99)), 5)
	check.Equal(t, "days offered to peers", len(d.room(FirstRoom).Days()), 5)
}

func TestAHistoryFileThatIgnoresTheArchiveTakesPrecedence(t *testing.T) {
	t.Parallel()
	d := newDiary(t, Forever)
	d.note("regretted")
	d.note("precious")
	d.must(d.host.Attach(t.Context(), FirstRoom, "plan", strings.NewReader("draft")))
	d.stop()
	d.rewriteAsReleased("regretted") // a deletion
	d.start(Options{})
	d.want(Whispers, "precious")
	check.Equal(t, "deleted text on disk", d.isOnDisk("regretted"), false)

	d.stop()
	d.advance(31 * day)
	d.rewriteAsReleased(`"entry"`)                                            // expiry
	d.must(os.Rename(d.path(filesDir), d.path(history.ArchiveDir, filesDir))) // only the links are left
	d.start(Options{})
	d.want(Whispers, "precious")
	m := d.want(FirstRoom, "")[0]
	d.cleanUpFiles()
	file, err := d.host.Fetch(t.Context(), m.ID, nil)
	d.must(err)
	content, _ := io.ReadAll(file)
	d.must(file.Close())
	check.Equal(t, "attachment", string(content), "draft")

	d.must(d.host.Delete(t.Context(), m.ID))
	check.Equal(t, "deleted attachment on disk", d.isOnDisk("draft"), false)
}

func TestTheHistoryFileKeepsWhatTheArchiveCannotStore(t *testing.T) {
	t.Parallel()
	d := newDiary(t, 0)
	d.note("precious")
	d.must(d.Save())
	d.must(os.WriteFile(d.path(history.ArchiveDir), nil, 0o600)) // makes every write fail
	d.live(5)
	check.Equal(t, "saving fails", d.Save() != nil, true)
	d.stop()
	d.must(os.Remove(d.path(history.ArchiveDir)))
	d.start(Options{})
	d.want(Whispers, "precious")
}

func TestACrashBetweenTheFilesDuplicatesNothing(t *testing.T) {
	t.Parallel()
	d := newDiary(t, Forever)
	d.say("once")
	d.must(d.Save())
	before, err := os.ReadFile(d.path(history.JournalFile))
	d.must(err)
	d.live(5)
	d.stop()
	d.must(os.WriteFile(d.path(history.JournalFile), before, 0o600))
	d.start(Options{})
	d.want(FirstRoom, "once")
	check.Equal(t, "messages", len(d.host.Messages(FirstRoom, -1)), 6)
}

func TestADamagedArchiveLosesOnlyItsDamagedLines(t *testing.T) {
	t.Parallel()
	d := newDiary(t, Forever)
	for _, text := range []string{"first", "second", "third"} {
		d.say(text)
	}
	d.live(5)
	d.stop()
	path := d.path(history.ArchiveDir, firstSegment)
	text, err := os.ReadFile(path)
	d.must(err)
	d.must(os.WriteFile(path, bytes.Replace(text, []byte("second"), []byte("sec\x00nd"), 1), 0o600))
	d.must(os.WriteFile(d.path(history.ArchiveDir, history.KeepFile), make([]byte, 40), 0o600))
	d.start(Options{})
	d.wantNotice("some older messages or notes may be missing")
	check.Equal(t, "setting", d.Keep(), Forever)
	d.must(d.host.Delete(t.Context(), d.want(FirstRoom, "first", "third")[1].ID))
	check.Equal(t, "deleted text in a copy", d.isOnDisk("third"), false)
}

func TestWithoutHistoryTheArchiveIsNeitherReadNorWritten(t *testing.T) {
	t.Parallel()
	d := newDiary(t, Forever)
	d.note("earlier")
	d.live(5)
	d.restart(Options{History: Private, Keep: time.Hour})
	d.want(Whispers)
	d.note("later")
	d.tidy()
	check.Equal(t, "on disk", d.isOnDisk("later"), false)
	d.restart(Options{})
	d.want(Whispers, "earlier")
	check.Equal(t, "setting", d.Keep(), Forever)
}

func TestADeletionRewritesOneSegment(t *testing.T) {
	t.Parallel()
	d := newDiary(t, Forever)
	for range 100 {
		d.say(longText[:MaxText])
	}
	d.live(5)
	d.must(d.Save())
	before := d.segmentFiles()
	d.must(d.host.Delete(t.Context(), d.host.Messages(FirstRoom, -1)[40].ID))
	check.Equal(t, "segments", len(before), 4)
	count, _ := d.rewrittenSince(before)
	check.Equal(t, "rewritten", count, 1)
}

func (d *diary) segmentFiles() map[string]os.FileInfo {
	files := map[string]os.FileInfo{}
	paths, _ := filepath.Glob(d.path(history.ArchiveDir, "*"+segmentSuffix))
	for _, path := range paths {
		info, err := os.Stat(path)
		d.must(err)
		files[path] = info
	}
	return files
}

func (d *diary) rewrittenSince(before map[string]os.FileInfo) (count int, size int64) {
	for path, info := range d.segmentFiles() {
		if old := before[path]; old == nil || old.Size() != info.Size() || !old.ModTime().Equal(info.ModTime()) {
			count++
			size += info.Size()
		}
	}
	return count, size
}

// passMonth moves the messages of FirstRoom and the whispers out of the recent history.
func (f *fixture) passMonth() {
	for range 5 {
		f.advance(maxPause)
		f.must(f.host.Say(f.t.Context(), FirstRoom, "filler"))
		f.must(f.host.Whisper(f.t.Context(), f.host.Self(), "filler"))
	}
	f.cleanUp()
}

func TestTheQuotaOfWhispersDoesNotEvictNotes(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for range largeCount {
		f.must(f.host.Whisper(t.Context(), f.host.Self(), longText[:MaxText]))
	}
	check.Equal(t, "notices", len(f.take(Notice)), 0)
	check.Equal(t, "some are archived", len(f.Archived(Whispers)) > 0, true)
	check.Equal(t, "notes", len(f.host.Messages(Whispers, -1)), largeCount)
}

func TestDeletionsOfPeersReachTheArchive(t *testing.T) {
	f := newFixture(t)
	f.must(f.SetKeep(Forever))
	task := syncTask{f.enter(bobID, "bob", version), FirstRoom}
	live, missed, whisper := f.roomRecord("live"), f.roomRecord("missed"), f.whisperRecord("private")
	for _, r := range []*record{&live, &missed, &whisper} {
		r.Sign(signingKey(1))
	}
	f.mergeAll(task, []agedRecord{{live, 0}, {missed, 0}})
	f.whisperFromBob(model.Encode(whisper))
	f.passMonth()
	f.receive(bobID, packet{Record: new(deletionBy(signingKey(2), live))})
	check.Equal(t, "archived", len(f.Archived(FirstRoom))+len(f.Archived(Whispers)), 3)

	f.receive(bobID, packet{Record: new(deletionBy(signingKey(1), live))})
	f.mergeAll(task, []agedRecord{{deletionBy(signingKey(1), missed), (34 * day).Milliseconds()}})
	f.whisperFromBob(model.Encode(envelope{Deletion: new(deletionBy(signingKey(1), whisper))}))
	check.Equal(t, "archived", len(f.Archived(FirstRoom))+len(f.Archived(Whispers)), 0)

	f.passMonth()
	check.Equal(t, "relayed after two months", f.room(FirstRoom).DeletionOf(&missed) != nil, true)
	f.advance(3650 * day)
	f.cleanUp()
	check.Equal(t, "relayed after ten years", f.room(FirstRoom).DeletionOf(&missed) != nil, true)
}

func TestWhatWasArchivedOrExpiredEarlyIsNotFetchedAgain(t *testing.T) {
	f := newFixture(t)
	f.must(f.SetKeep(Forever))
	task := syncTask{f.enter(bobID, "bob", version), FirstRoom}
	said, shout := f.roomRecord("said"), f.roomRecord("shout")
	shout.Occurrence = 1
	shout.Order++
	duplicate := shout
	duplicate.Order++
	fetch := func(age time.Duration) int {
		ms := age.Milliseconds()
		return len(f.mergeAll(task, []agedRecord{{said, ms}, {shout, ms}, {duplicate, ms}}))
	}
	fetch(0)
	f.must(f.Leave(FirstRoom))
	f.advance(40 * day)
	f.cleanUp()
	f.must(f.Join(FirstRoom))
	check.Equal(t, "fetched after rejoining", fetch(40*day), 0)
	f.shout(f.enter(carolID, "carol").ID, FirstRoom, "new")
	f.want(FirstRoom, "said", "shout", "new")

	f.must(f.SetKeep(day))
	check.Equal(t, "fetched with a short setting", fetch(2*day), 0)
	f.want(FirstRoom, "new")
}

func TestANearlyFullStoreWarnsThoseWhoKeepMessages(t *testing.T) {
	f := newFixture(t)
	f.files.SetQuota(100)
	f.must(f.host.Attach(t.Context(), FirstRoom, "plan", strings.NewReader(longText[:76])))
	f.cleanUpFiles()
	check.Equal(t, "notices by default", len(f.take(Notice)), 0)
	f.must(f.SetKeep(Forever))
	f.cleanUpFiles()
	check.Equal(t, "notices", len(f.take(Notice)), 1)
}

func TestPrivateConversationsAreKept(t *testing.T) {
	f := newFixture(t)
	f.signer = signingKey(1)
	f.must(f.SetKeep(Forever))
	mia, tom := f.admit(miaID, "Mia"), f.admit(tomID, "Tom")
	mia.Watch()
	_, stop := tom.Watch()
	party, err := f.host.NewParty([]Who{mia.Self(), tom.Self()})
	f.must(err)
	f.must(f.host.Write(t.Context(), Conversation{Party: party}, "plan"))
	f.must(tom.Whisper(t.Context(), tom.Self(), "Tom's note"))
	f.passMonth()
	check.Equal(t, "conversations", len(f.host.Parties()), 1)
	check.Equal(t, "expiring", f.Expiring(DefaultKeep), 1)
	f.must(f.host.Delete(t.Context(), wantTexts(t, tom, Whispers, "plan", "Tom's note")[0].ID))
	wantTexts(t, tom, Whispers, "Tom's note")
	wantTexts(t, mia, Whispers)

	stop()
	f.Dismiss(tomID)
	f.cleanUp()
	check.Equal(t, "archived for a former guest", len(f.history.Archived(Whispers)), 0)
}
