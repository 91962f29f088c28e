package talk

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// A laptop has one state directory, in which its user starts chats with different passphrases.
type laptop struct {
	*Chat
	t    *testing.T
	root string
	opt  Options
}

func newLaptop(t *testing.T) *laptop {
	t.Parallel()
	l := &laptop{t: t, root: t.TempDir()}
	t.Cleanup(l.quit)
	return l
}

func (l *laptop) quit() {
	if l.Chat != nil {
		check.NoError(l.t, l.Close(context.Background()))
	}
}

// use restarts the chat with a passphrase, or without encryption for "". It returns the notices.
func (l *laptop) use(passphrase string, groups ...string) (notices string) {
	l.t.Helper()
	l.quit()
	cfg := zyre.Config{Interface: "lo", BeaconPort: -1, Groups: groups}
	if passphrase != "" {
		cfg.Security = &zyre.Security{Secret: passphrase}
	}
	l.opt.Dir = l.root
	l.opt.DefaultName = "login"
	l.Chat = check.Must(Start(l.t.Context(), cfg, l.opt))
	return l.notices()
}

func (l *laptop) notices() (notices string) {
	for _, ev := range l.Events().Take() {
		if ev.Kind == Notice {
			notices += ev.Text + "\n"
		}
	}
	return notices
}

func (l *laptop) note(text string) Message {
	return check.Must(l.Host().Post(l.t.Context(), Conversation{With: l.Host().Self()}, text))
}

func (l *laptop) wantNotOnDisk(text string) {
	l.t.Helper()
	check.NoError(l.t, filepath.WalkDir(l.root, func(path string, _ fs.DirEntry, err error) error {
		if content, _ := os.ReadFile(path); strings.Contains(string(content), text) {
			l.t.Errorf("%s still contains %q", path, text)
		}
		return err
	}))
}

func wantContains(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q lacks %q", text, part)
		}
	}
}

func TestNotesAndSettingsFollowThePassphrase(t *testing.T) {
	l := newLaptop(t)
	ctx := t.Context()
	l.use("")
	check.NoError(t, errors.Join(l.Host().Rename("ann"), l.SetKeep(Forever), l.Host().Say(ctx, FirstRoom, "in the open")))
	mia := check.Must(l.Admit(miaID, "Mia"))
	check.NoError(t, mia.Whisper(ctx, mia.Self(), "a note of a guest"))
	l.note("the first note")
	upload := check.Must(l.Host().Stage("plan.txt", 14))
	check.Must(upload.Append(ctx, 0, strings.NewReader("the floor plan")))
	attached := check.Must(l.Host().PostFile(ctx, Conversation{With: l.Host().Self()}, upload))

	wantContains(t, l.use("one"), "came along from your unencrypted chat", "You can still read")
	check.Equal(t, "the name", l.Host().Self().Name, "ann")
	check.Equal(t, "the retention", l.Keep(), Forever)
	check.Equal(t, "guests", len(l.Host().People()), 0)
	check.Equal(t, "devices", len(l.devices), 0)
	wantTexts(t, l.Host(), FirstRoom)
	notes := wantTexts(t, l.Host(), Whispers, "the first note", attached.Text)
	file := check.Must(l.Host().Fetch(ctx, notes[1].ID, nil))
	check.Equal(t, "the attachment", string(check.Must(io.ReadAll(file))), "the floor plan")
	check.NoError(t, file.Close())
	check.NoError(t, l.Host().Delete(ctx, notes[1].ID))
	l.wantNotOnDisk("the floor plan")
	check.Equal(t, "notices of the second start", l.use("one"), "")

	l.note("the second note")
	wantContains(t, l.use("two"), "your previous chat")
	check.NoError(t, l.Host().Rename("Ann Lee"))
	notes = wantTexts(t, l.Host(), Whispers, "the first note", "the second note")
	check.NoError(t, l.Host().Delete(ctx, notes[0].ID))
	l.wantNotOnDisk("the first note")
	for _, passphrase := range []string{"one", "two", ""} {
		l.use(passphrase)
		check.Equal(t, "notes stay behind", l.HasNotesBehind(), passphrase == "")
		if passphrase == "" {
			wantTexts(t, l.Host(), Whispers)
			l.BringNotes()
			check.Equal(t, "notes stay behind after consent", l.HasNotesBehind(), false)
		}
		wantTexts(t, l.Host(), Whispers, "the second note")
		check.Equal(t, "the name with the passphrase "+passphrase, l.Host().Self().Name, "Ann Lee")
	}
	wantTexts(t, l.Host(), FirstRoom, "in the open")
}

func TestAReturnIsNotCalledAChangeOfPassphrase(t *testing.T) {
	const fallback, change = "back on a passphrase that you had replaced", "came along from your previous chat"
	l := newLaptop(t)
	l.use("one")
	l.use("two")
	wantContains(t, l.use("one"), fallback, "came along from the newer one", "the history from there")
	wantContains(t, l.use("two"), change, "the earlier history")
	l.opt.IsChosen = true
	wantContains(t, l.use("one"), change)
	l.opt.IsChosen = false
	// A copy of the state directory has other times, which must not change the order.
	check.NoError(t, os.Chtimes(filepath.Join(l.Dir(), identityFile), time.Time{}, time.Unix(1, 0)))
	wantContains(t, l.use("two"), fallback)
	wantContains(t, l.use("three"), change)
}

func TestAnUnencryptedChatNeitherReplacesAPassphraseNorIsReplaced(t *testing.T) {
	l := newLaptop(t)
	l.use("one")
	l.use("")
	l.use("one")
	mesh := l.state.mesh
	check.Equal(t, "the passphrase is replaced", mesh.IsReplacedBy(mesh.Earlier()[0]), false)
	l.use("two")
	l.use("")
	l.BringNotes()
	wantContains(t, l.notices(), "came along from your previous chat")
}

func TestANewPassphraseShortensOnlyANewRetention(t *testing.T) {
	const week = 7 * 24 * time.Hour
	l := newLaptop(t)
	l.use("")
	check.NoError(t, l.SetKeep(10*week))
	l.use("one")
	check.NoError(t, l.SetKeep(week))
	l.use("two")
	check.Equal(t, "in a new mesh", l.Keep(), week)
	check.NoError(t, l.SetKeep(2*week))
	wantContains(t, l.use(""), "how long it keeps messages: 70 days")
	check.Equal(t, "in a mesh that keeps more", l.Keep(), 10*week)
	l.BringNotes() // otherwise "two" remains the predecessor
	check.NoError(t, l.SetKeep(Forever))
	l.use("one")
	check.Equal(t, "in a mesh that keeps less", l.Keep(), Forever)
}

func TestMeshesWithTheirOwnSettingsKeepThem(t *testing.T) {
	home := newLaptop(t)
	office := &laptop{t: t, root: home.root}
	home.use("")
	check.NoError(t, errors.Join(home.Host().Rename("Mom"), home.SetKeep(time.Hour)))
	office.use("one")
	check.NoError(t, errors.Join(office.Host().Rename("ann"), office.SetKeep(Forever)))
	office.quit()
	for range 2 {
		home.use("one")
		check.Equal(t, "in the office", home.Host().Self().Name+KeepText(home.Keep()), "annforever")
		home.use("")
		check.Equal(t, "at home", home.Host().Self().Name+KeepText(home.Keep()), "Mom1 hour")
	}
}

// A crash after the notes were saved leaves the old directory as it was.
func TestAnInterruptedMoveIsCompleted(t *testing.T) {
	l := newLaptop(t)
	l.use("")
	l.note("the note")
	l.quit()
	open := l.Dir()
	backup := t.TempDir()
	check.NoError(t, os.CopyFS(backup, os.DirFS(open)))
	for _, next := range []string{"one", "", "two"} {
		l.use("one")
		l.quit()
		check.NoError(t, errors.Join(os.RemoveAll(open), os.CopyFS(open, os.DirFS(backup))))
		l.use(next)
		wantTexts(t, l.Host(), Whispers, "the note")
	}
	check.NoError(t, l.Host().Delete(t.Context(), l.Host().Messages(Whispers, 1)[0].ID))
	l.wantNotOnDisk("the note")
}

func TestNotesWaitForARunningChat(t *testing.T) {
	l := newLaptop(t)
	l.use("")
	check.NoError(t, errors.Join(l.Host().Rename("ann"), l.SetKeep(Forever)))
	l.note("the note")
	second := &laptop{t: t, root: l.root}
	defer second.quit()
	wantContains(t, second.use("one"), "another chat is using")
	check.Equal(t, "the name", second.Host().Self().Name, "ann")
	check.Equal(t, "the retention", second.Keep(), Forever)
	wantTexts(t, second.Host(), Whispers)
	second.note("the note") // the same text does not make it the same note
	l.quit()
	second.use("one")
	wantTexts(t, second.Host(), Whispers, "the note", "the note")
}

func TestNotesStayInADirectoryThatCannotBeRead(t *testing.T) {
	l := newLaptop(t)
	l.use("")
	l.note("the note")
	l.quit()
	path := filepath.Join(l.Dir(), history.JournalFile)
	intact := check.Must(os.ReadFile(path))
	check.NoError(t, os.WriteFile(path, []byte(`{"version":1000}`+"\n"), 0o600))
	wantContains(t, l.use("one"), "Cannot move your notes")
	check.NoError(t, os.WriteFile(path, intact, 0o600))
	l.use("one")
	wantTexts(t, l.Host(), Whispers, "the note")
}

func TestTheHostLearnsThatEarlierDevicesCanReadTheNotes(t *testing.T) {
	l := newLaptop(t)
	l.use("")
	check.NoError(t, l.Host().AddDevice(miaID, "phone"))
	check.Equal(t, "a warning without devices", strings.Contains(l.use("one"), "linked"), false)
	l.note("the note")
	wantContains(t, l.use(""), "Anybody on the network")
	l.BringNotes()
	wantContains(t, l.notices(), "1 device that you linked")
}

func TestOnlyAConfirmedKeepShortensAHistoryThatWasLeft(t *testing.T) {
	l := newLaptop(t)
	l.use("")
	l.use("one")
	l.use("two")
	l.opt = Options{IsScript: true, Keep: time.Hour}
	for _, passphrase := range []string{"", "", "one", "one"} {
		wantContains(t, l.use(passphrase), "--keep was not applied")
		check.Equal(t, "unconfirmed", l.Keep(), DefaultKeep)
	}
	_, err := Start(t.Context(), zyre.Config{Interface: "lo", BeaconPort: -1}, Options{Dir: l.root, Keep: time.Hour, AsksBeforeErasing: true})
	check.Equal(t, "a terminal asks", errors.As(err, new(*ShorterKeepError)), true)
	l.opt.IsKeepConfirmed = true
	l.use("")
	check.Equal(t, "confirmed", l.Keep(), time.Hour)

	l.opt = Options{}
	l.use("one")
	l.opt = Options{IsScript: true, Keep: time.Minute}
	l.use("one")
	check.Equal(t, "after a person has returned", l.Keep(), time.Minute)
}

func (l *laptop) wantRooms(want string) {
	l.t.Helper()
	check.Equal(l.t, "rooms", strings.Join(l.Rooms(), " "), want)
}

func TestRoomsDoNotFollowFromAnUnknownMesh(t *testing.T) {
	l := newLaptop(t)
	l.use("one", "merger")
	l.quit()
	check.NoError(t, os.Remove(filepath.Join(l.Dir(), "mesh.json")))
	l.use("two")
	l.wantRooms("CHAT")
	_, withDrafts := l.Origin()
	check.Equal(t, "drafts follow", withDrafts, false)
}

func TestAnUnencryptedRunDoesNotDecideWhatFollows(t *testing.T) {
	l := newLaptop(t)
	l.use("one", "hr")
	l.use("", "lobby")
	check.NoError(t, l.SetKeep(time.Hour))
	l.use("two")
	l.wantRooms("hr")
	check.Equal(t, "the retention", l.Keep(), DefaultKeep)
}

func TestInheritedRoomsWaitForAPerson(t *testing.T) {
	l := newLaptop(t)
	l.use("", "hr")
	l.opt.IsScript = true
	for _, passphrase := range []string{"one", "two", "two"} {
		l.use(passphrase)
		l.wantRooms("CHAT")
	}
	l.opt.IsScript = false
	l.use("two")
	l.wantRooms("hr CHAT")
	check.NoError(t, l.Leave("hr"))
	l.use("two")
	l.wantRooms("CHAT")
}

func TestAProgramWithGroupsInheritsNoRooms(t *testing.T) {
	l := newLaptop(t)
	l.opt.Embedded = true
	l.use("", "hr")
	l.use("one", "builds")
	l.wantRooms("builds")
}
