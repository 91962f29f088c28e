package talk

import (
	"crypto/ed25519"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/retention"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func keepsForever(d *desk) { d.opt.Keep = Forever }

// skipsSmallFiles makes a chat treat the small files of a test like large ones.
func skipsSmallFiles(d *desk) { d.opt.HasInbox = true }

// post sends a file of 100 bytes to FirstRoom, and waits for automatic downloads.
func (d *desk) post(name string) Message {
	d.must(d.seat().Attach(d.t.Context(), FirstRoom, name, strings.NewReader(fmt.Sprintf("%100s", name))))
	time.Sleep(3 * time.Second)
	return d.last(FirstRoom)
}

func (d *desk) wantKept(m Message, isStored, isMarked bool) {
	d.t.Helper()
	seen, _ := d.seat().Message(m.ID)
	check.Equal(d.t, m.File.Name+" is stored", d.current().files.Exists(m.File.SHA256), isStored)
	check.Equal(d.t, m.File.Name+" is marked as not kept", seen.NotKept, isMarked)
}

func TestAChatThatKeepsMessagesFetchesTheirFiles(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", keepsForever)
		bob := addDesk(t, lan, "bob", skipsSmallFiles)
		dan := addDesk(t, lan, "dan", skipsSmallFiles)
		live := bob.post("live")
		ann.wantKept(live, true, false)
		dan.wantKept(live, false, false)

		ann.Stop()
		missed := bob.post("missed")
		bob.Stop()
		ann.restart()
		ann.wantKept(missed, false, false)
		bob.restart()
		ann.wantKept(missed, true, false)

		dan.must(dan.current().SetKeep(DefaultKeep + day))
		time.Sleep(3 * time.Second)
		dan.wantKept(live, true, false)
	})
}

func TestFilesThatAreNotKeptAreMarked(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", keepsForever)
		bob := addDesk(t, lan, "bob")
		claim := func(size int64, sum string) Message {
			bob.must(errorOf(bob.seat().say(t.Context(), record{Room: FirstRoom, File: File{Name: sum, Size: size, SHA256: sum + sum}})))
			time.Sleep(3 * time.Second)
			return bob.last(FirstRoom)
		}
		lost := claim(retention.MaxFetchedFile, miaID)
		ann.wantKept(lost, false, false)
		large := claim(retention.MaxFetchedFile+1, tomID)
		ann.wantNotice("marked as not kept")
		ann.restart()
		ann.wantKept(large, false, true)

		ann.must(ann.current().AddRoom("TEA"))
		ann.must(ann.current().Leave(FirstRoom))
		ann.setSkew(DefaultKeep + day)
		ann.restart()
		ann.must(ann.current().Join(FirstRoom))
		ann.wantKept(lost, false, true)
	})
}

func TestAutomaticDownloadsNeitherFillTheStoreNorEvictTheUsersFiles(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", keepsForever)
		bob := addDesk(t, lan, "bob")
		ann.current().files.SetQuota(400)
		opened := bob.post("opened")
		ann.wantFile(opened, fmt.Sprintf("%100s", "opened"))
		first, second := bob.post("first"), bob.post("second")
		ann.wantKept(second, true, false)

		// Reposting a file with a false size, or whispering it, must not take it out of the budget.
		small := first.File
		small.Size = 1
		bob.must(errorOf(bob.seat().say(t.Context(), record{Room: FirstRoom, File: small})))
		huge := second.File
		huge.Size = MaxFile
		bob.must(errorOf(bob.seat().whisper(t.Context(), ann.seat().Self(), record{File: huge})))
		time.Sleep(time.Second)
		bob.must(bob.seat().Delete(t.Context(), first.ID, second.ID))
		third := bob.post("third")
		ann.wantKept(third, false, true)

		own := ann.post("own")
		ann.wantFile(third, fmt.Sprintf("%100s", "third"))
		for _, m := range []Message{opened, own, third} {
			ann.wantKept(m, true, false)
		}
	})
}

func TestAStalledWhisperDoesNotTakeAFileOutOfTheBudget(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", keepsForever)
		bob := addDesk(t, lan, "bob")
		ann.current().files.SetQuota(400)
		for _, name := range []string{"first", "second"} {
			file := bob.post(name).File
			file.Size = 1
			bob.must(os.Remove(bob.current().files.Path(file.SHA256))) // the download starts, and never ends
			bob.must(errorOf(bob.seat().whisper(t.Context(), ann.seat().Self(), record{File: file})))
			time.Sleep(time.Second)
			check.Equal(t, "the rank of "+name, ann.current().fileRanks()[file.SHA256], retention.Fetched)
		}
		ann.wantKept(bob.post("third"), false, true)
	})
}

func TestABacklogOfFilesStaysWithinTheBudget(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", skipsSmallFiles)
		bob := addDesk(t, lan, "bob", skipsSmallFiles)
		backlog := []Message{bob.post("first"), bob.post("second"), bob.post("third")}
		ann.current().files.SetQuota(400) // automatic downloads may use half of it
		ann.must(ann.current().SetKeep(Forever))
		time.Sleep(3 * time.Second)
		for i, m := range backlog {
			ann.wantKept(m, i < 2, i == 2)
		}
	})
}

func TestAFileWithAForgedSignatureIsNotFetched(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", keepsForever)
		bob := addDesk(t, lan, "bob")
		eve := addDesk(t, lan, "eve")
		c := eve.current()
		c.mu.Lock()
		c.signer = slices.Concat(c.signer.Seed(), bob.current().signer[ed25519.SeedSize:]) // names bob's public key
		c.mu.Unlock()
		ann.wantKept(eve.post("forged"), false, true)
		ann.wantKept(bob.post("genuine"), true, false)
	})
}

// The end of a turn cancels a download, and what is in flight then still occupies the link.
func TestAKeptFileArrivesOverASlowLink(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		const size = 3 << 20
		ann := addDesk(t, lan, "ann", keepsForever)
		bob := addDesk(t, lan, "bob")
		slow := zyretest.Link{Rate: 8000, Delay: 500 * time.Millisecond}
		lan.SetLink(ann.Host, bob.Host, slow)
		lan.SetLink(bob.Host, ann.Host, slow)
		bob.must(bob.seat().Attach(t.Context(), FirstRoom, "large", strings.NewReader(strings.Repeat("x", size))))
		atFullRate := time.Duration(size/slow.Rate) * time.Second
		time.Sleep(atFullRate * 3 / 2)
		ann.wantKept(bob.last(FirstRoom), true, false)
	})
}
