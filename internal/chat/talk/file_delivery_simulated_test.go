package talk

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (d *desk) stageFiles(contents ...string) (uploads []*Upload) {
	d.t.Helper()
	for _, content := range contents {
		u, err := d.seat().Stage("a.png", int64(len(content)))
		d.must(err)
		_, err = u.Append(d.t.Context(), 0, strings.NewReader(content))
		d.must(err)
		uploads = append(uploads, u)
	}
	return uploads
}

func (d *desk) whisperFiles(to *desk, contents ...string) Message {
	d.t.Helper()
	d.must(d.seat().Send(d.t.Context(), Conversation{With: to.seat().Self()}, d.stageFiles(contents...)...))
	return d.latestWhisper()
}

func (d *desk) latestWhisper() Message {
	time.Sleep(3 * time.Second)
	return d.seat().Messages(Whispers, 1)[0]
}

func (d *desk) storedFiles() int {
	files, _ := os.ReadDir(d.current().files.Path(""))
	return len(files)
}

// wantRefused checks that another chat serves neither a file nor its preview to d.
func (d *desk) wantRefused(by *desk, f File) {
	d.t.Helper()
	for _, isPreview := range []bool{false, true} {
		var last error
		for _, err := range d.current().requestFile(d.t.Context(), by.current().node.ID(), fileRequest{SHA256: f.SHA256, Preview: isPreview}) {
			last = err
		}
		check.Equal(d.t, "status", codeOf(last), 404)
	}
}

func TestAWhisperedFileIsOfferedUntilItHasArrived(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		check.Equal(t, "empty file", ann.whisperFiles(bob, "").State, Delivered)
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: 20_000})
		content := strings.Repeat("x", 8*filePiece)
		m := ann.whisperFiles(bob, content)
		check.Equal(t, "during the transfer", m.State, Offered)
		bob.Stop()
		ann.restart()
		check.Equal(t, "after a restart", ann.latestWhisper().State, Offered)
		bob.Start()
		time.Sleep(time.Minute)
		check.Equal(t, "after resuming", ann.latestWhisper().State, Delivered)
		ann.Stop()
		bob.restart()
		bob.wantFile(m, content)
	})
}

func TestAutomaticDownloadsNeitherEvictNorAreEvicted(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob", func(d *desk) { d.opt.Files.Inbox = 10 })
		cached := ann.attach("a", "1234567")
		bob.wantFile(cached, "1234567")
		small := ann.whisperFiles(bob, "four", "1")
		check.Equal(t, "file that fits", small.State, Delivered)
		check.Equal(t, "its batch", ann.seat().BatchState(small).State, Offered)
		check.Equal(t, "cached file", bob.current().files.Exists(cached.File.SHA256), true)

		_, err := fetch(t.Context(), bob.seat(), ann.attach("b", "0123456789"), nil)
		check.Equal(t, "an unopened file keeps its space", errors.Is(err, ErrNoSpace), true)
		bob.wantFile(bob.seat().Messages(Whispers, 2)[0], "four")
		check.Equal(t, "batch after a manual download", ann.seat().BatchState(ann.latestWhisper()).State, Delivered)
	})
}

func TestEachSenderHasABudgetForAutomaticDownloads(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob")
	carol := f.enter(carolID, "carol")
	fileOf := func(size int64) File { return File{Name: "a", Size: size, SHA256: miaID + tomID} }
	fits := func(from *peer, size int64) bool {
		r := f.whisperRecord("")
		r.From.Node = from.ID
		r.File = fileOf(size)
		e := f.history.NewEntry(r, 0)
		f.must(f.deliverLocally(e))
		_, fits := f.chargePrefetch(e)
		return fits
	}
	check.Equal(t, "at the limit", fits(bob, maxPrefetch), true)
	check.Equal(t, "over it", fits(bob, 1), false)
	check.Equal(t, "another sender", fits(carol, 1), true)
	f.host.markOpened(fileOf(maxPrefetch))
	check.Equal(t, "after opening", fits(bob, 2), true)
	f.limit(Limits{Inbox: 11}, 1<<50)
	check.Equal(t, "over half of the store", fits(carol, 3), false)
}

func TestOnlyParticipantsGetAPrivateFile(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		carol := addDesk(t, lan, "carol", func(d *desk) { d.opt.Files.Inbox = 5 })
		dave := addDesk(t, lan, "dave")
		party, err := ann.seat().NewParty([]Who{bob.seat().Self(), carol.seat().Self()})
		ann.must(err)
		ann.must(ann.seat().Send(t.Context(), Conversation{Party: party}, ann.stageFiles("plan")...))
		m := ann.latestWhisper()
		check.Equal(t, "while one lacks it", m.State, Offered)
		dave.wantRefused(ann, m.File)
		dave.wantRefused(bob, m.File)
		ann.Stop()
		time.Sleep(time.Second)
		carol.wantFile(m, "plan")
		ann.Start()
		time.Sleep(5 * time.Second)
		check.Equal(t, "when all have it", ann.latestWhisper().State, Delivered)
		ann.must(ann.seat().Delete(t.Context(), m.ID))
		time.Sleep(3 * time.Second)
		check.Equal(t, "files after the deletion", ann.storedFiles()+bob.storedFiles()+carol.storedFiles(), 0)

		note := ann.whisperFiles(ann, "note")
		dave.attach("same content", "note")
		dave.wantRefused(ann, note.File)
		ann.wantFile(note, "note")
	})
}

func TestAFileIsErasedWithItsLastMessage(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", skipsSmallFiles)
		bob := addDesk(t, lan, "bob", skipsSmallFiles)
		m := ann.attach("a.png", pngOf(40))
		bob.wantPreview(m, 40)
		bob.must(bob.seat().Delete(t.Context(), bob.attach("copy.png", pngOf(40)).ID))
		time.Sleep(time.Second)
		check.Equal(t, "files and previews", ann.storedFiles()+bob.storedFiles(), 4)
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: 20_000})
		running := ann.whisperFiles(bob, strings.Repeat("x", 8*filePiece))
		ann.must(ann.seat().Delete(t.Context(), m.ID, running.ID))
		check.Equal(t, "at the author", ann.storedFiles(), 0)
		time.Sleep(time.Minute)
		check.Equal(t, "at the recipient", bob.storedFiles(), 0)
		offers, _, err := bob.current().Offers(t.Context(), m.From.Node, FirstRoom, 0)
		bob.must(err)
		check.Equal(t, "offers", len(offers), 0)
	})
}

func TestAnInboxServesOnlyUnchangedFilesToTheirRoom(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		office := addDesk(t, lan, "office")
		bob := addDesk(t, lan, "bob")
		outsider := addDesk(t, lan, "dave", func(d *desk) { d.cfg.Groups = []string{"TEA"} })
		content := strings.Repeat("x", verifyStep+1)
		m := ann.attach("a", content)
		ann.Stop()
		time.Sleep(time.Second)
		path := filepath.Join(t.TempDir(), "a")
		office.current().ServeInbox(func(string) []SavedFile { return []SavedFile{{m.ID, path}} })
		office.must(os.WriteFile(path, []byte("y"+content[1:]), 0o600))
		bob.wantRefused(office, m.File)
		office.must(os.WriteFile(path, []byte(content), 0o600))
		outsider.wantRefused(office, m.File)
		bob.wantFile(m, content)
		bob.Stop()
		office.wantFile(m, content)
		ann.Start()
		time.Sleep(5 * time.Second)
		ann.must(ann.seat().Delete(t.Context(), m.ID))
		time.Sleep(time.Second)
		ann.wantRefused(office, m.File)
	})
}
