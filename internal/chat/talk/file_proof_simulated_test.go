package talk

import (
	"crypto/ed25519"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// attachInParty sends a file to a private conversation.
func (d *desk) attachInParty(party *Party, content string) Message {
	d.must(d.seat().Send(d.t.Context(), Conversation{Party: party}, d.stageFiles(content)...))
	return d.latestWhisper()
}

// wantServed checks that another chat serves a file to d.
func (d *desk) wantServed(by *desk, f File) {
	d.t.Helper()
	check.Equal(d.t, "status", d.status(by, fileRequest{SHA256: f.SHA256}), 0)
}

func TestALatecomerPassesOnAFileThatOneAuthorSentToTwoRooms(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom)
		bob := addDesk(t, lan, "bob", joinsOtherRoom)
		inOther := ann.attachInOtherRoom("plan")
		inFirst := ann.attach("plan", "plan")
		time.Sleep(3 * time.Second)
		ann.Stop()
		carol := addDesk(t, lan, "carol", joinsOtherRoom, skipsSmallFiles)
		carol.wantFile(inFirst, "plan")
		bob.Stop()
		carol.restart()
		addDesk(t, lan, "dan").wantServed(carol, inFirst.File)
		addDesk(t, lan, "erin", func(d *desk) { d.cfg.Groups = []string{otherRoom} }).wantServed(carol, inOther.File)
	})
}

func TestAStoredFileIsServedToAPrivateConversationThatItIsSentTo(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom)
		bob := addDesk(t, lan, "bob", joinsOtherRoom)
		carol := addDesk(t, lan, "carol")
		ann.attachInOtherRoom("plan")
		m := ann.attachInParty(ann.whisperParty("hello", "bob", "carol"), "plan")
		ann.Stop()
		carol.wantServed(bob, m.File)
	})
}

func TestAnInboxServesAStoredFileAfterItsOwnCopyIsMoved(t *testing.T) {
	for name, store := range map[string]func(ann, bob *desk) Message{
		"the inbox has checked the author's copy": func(ann, bob *desk) Message {
			bob.wantFile(ann.attachInOtherRoom("plan"), "plan")
			m := ann.attach("plan", "plan")
			bob.must(bob.current().VerifyOffer(bob.t.Context(), m))
			return m
		},
		"the user has opened the inbox's copy": func(ann, bob *desk) Message {
			m := ann.attach("plan", "plan")
			saved := SavedFile{ID: m.ID, Path: filepath.Join(bob.t.TempDir(), "plan")}
			bob.must(os.WriteFile(saved.Path, []byte("plan"), 0o600))
			bob.current().ServeInbox(func(string) []SavedFile { return []SavedFile{saved} })
			bob.wantFile(m, "plan")
			bob.must(os.Remove(saved.Path))
			return m
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				ann := addDesk(t, lan, "ann", joinsOtherRoom)
				bob := addDesk(t, lan, "bob", joinsOtherRoom, skipsSmallFiles)
				m := store(ann, bob)
				ann.Stop()
				addDesk(t, lan, "carol").wantServed(bob, m.File)
			})
		})
	}
}

// dave sends only the end of the file. The beginning is from an interrupted download for the other room.
func TestCompletingADownloadGrantsNoFileOfAnotherRoom(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom)
		bob := addDesk(t, lan, "bob", joinsOtherRoom, skipsSmallFiles)
		dave := addDesk(t, lan, "dave")
		m := ann.attachInOtherRoom("secret\n")
		ann.Stop()
		dave.attach("other", "other") // creates the directory of the store
		dave.must(os.WriteFile(dave.current().files.Path(m.File.SHA256), []byte("??????\n"), 0o600))
		dave.nameFile(m.File)
		part := filepath.Join(t.TempDir(), "part")
		bob.must(os.WriteFile(part, []byte("secret"), 0o600))
		isProven := check.Must(bob.current().Export(t.Context(), bob.last(FirstRoom), part))
		check.Equal(t, "an inbox may serve it", isProven, false)
		ann.restart()
		bob.wantFile(m, "secret\n")
		dave.wantRefused(bob, m.File)
	})
}

func TestNamingTheAuthorsKeyGrantsNoFileOfAnotherRoom(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom)
		bob := addDesk(t, lan, "bob", joinsOtherRoom, skipsSmallFiles)
		dave := addDesk(t, lan, "dave")
		c := dave.current()
		c.mu.Lock()
		c.signer = slices.Concat(c.signer.Seed(), ann.current().signer[ed25519.SeedSize:])
		c.mu.Unlock()
		m := ann.attachInOtherRoom("secret")
		dave.nameFile(m.File)
		bob.wantFile(m, "secret")
		dave.wantRefused(bob, m.File)
	})
}

// An inbox can get an offer before its message is in the history.
func TestAnOfferGrantsNoFileOfAnotherRoom(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom)
		bob := addDesk(t, lan, "bob", joinsOtherRoom, skipsSmallFiles)
		dave := addDesk(t, lan, "dave")
		m := ann.attachInOtherRoom("secret")
		offer := Message{ID: strings.Repeat("0", len(m.ID)), Room: FirstRoom, From: dave.seat().Self(), File: m.File}
		isProven := check.Must(bob.current().Export(t.Context(), offer, filepath.Join(t.TempDir(), "plan")))
		check.Equal(t, "an inbox may serve it", isProven, false)
	})
}

func TestAnArchivedMessageStaysUnproven(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom, keepsForever)
		dave := addDesk(t, lan, "dave")
		m := ann.attachInOtherRoom("secret")
		dave.nameFile(m.File)
		check.Equal(t, "the ID", ann.last(FirstRoom).ID, dave.last(FirstRoom).ID)
		for week := range time.Duration(6) {
			ann.setSkew((week + 1) * maxPause)
			ann.say("weekly") // an idle room archives nothing
		}
		ann.restart()
		ann.restart()
		c := ann.current()
		c.mu.Lock()
		isArchived := slices.ContainsFunc(c.history.Archived(FirstRoom), func(e *entry) bool { return e.File == m.File })
		c.mu.Unlock()
		check.Equal(t, "is archived", isArchived, true)
		dave.wantRefused(ann, m.File)
	})
}

func TestAnEarlierFileIsNotServedForAnotherMessageThatNamesIt(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom, encrypts)
		bob := addDesk(t, lan, "bob", joinsOtherRoom, encrypts, skipsSmallFiles)
		dave := addDesk(t, lan, "dave", encrypts)
		named := ann.attachInOtherRoom("secret").File
		named.Name = "named"
		dave.nameFile(named)
		switchTo("two", ann, bob, dave)
		check.Equal(t, "bob's copy", check.Must(bob.fetchEarlier("plan")), "secret")
		dave.wantUnavailable("named")
	})
}

// storeFromOtherRoom returns a chat that has a file which FirstRoom has not been sent, and the chat that sent it.
func storeFromOtherRoom(t *testing.T, lan *zyretest.LAN, content string, changes ...func(*desk)) (ann, bob *desk) {
	ann = addDesk(t, lan, "ann", joinsOtherRoom)
	bob = addDesk(t, lan, "bob", append(changes, joinsOtherRoom)...)
	bob.wantFile(ann.attachInOtherRoom(content), content)
	return ann, bob
}

func TestAChatWithoutAStateDirectoryServesAStoredFileToAnotherRoom(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		_, bob := storeFromOtherRoom(t, lan, "plan", func(d *desk) { d.stateless = true })
		dave := addDesk(t, lan, "dave")
		m := dave.attach("plan", "plan")
		time.Sleep(3 * time.Second)
		dave.wantServed(bob, m.File)
	})
}

func TestARelayedMessageIsProvenIfItsAuthorHasSharedTheFileBefore(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := storeFromOtherRoom(t, lan, "plan")
		carol := addDesk(t, lan, "carol", skipsSmallFiles)
		bob.Stop()
		m := ann.attach("plan", "plan")
		ann.Stop()
		bob.restart()
		time.Sleep(3 * time.Second)
		check.Equal(t, "is relayed", bob.last(FirstRoom).PassedOn, true)
		carol.wantServed(bob, m.File)
	})
}

// The download takes three turns of keptFilesLoop.
func TestAnInterruptedProofIsRepeatedWhenItsAuthorReturns(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		content := strings.Repeat("plan", 2<<20)
		_, bob := storeFromOtherRoom(t, lan, content)
		dave := addDesk(t, lan, "dave")
		lan.SetLink(dave.Host, bob.Host, zyretest.Link{Rate: 100_000})
		m := dave.attach("plan", content)
		time.Sleep(3 * time.Second)
		dave.Stop()
		carol := addDesk(t, lan, "carol", skipsSmallFiles)
		carol.wantRefused(bob, m.File)
		dave.restart()
		time.Sleep(2 * time.Minute)
		carol.wantServed(bob, m.File)
	})
}

func TestAFileThatIsStoredLaterIsProvenForEachRoom(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", joinsOtherRoom, skipsSmallFiles)
		bob := addDesk(t, lan, "bob", joinsOtherRoom, skipsSmallFiles)
		dave := addDesk(t, lan, "dave")
		m := dave.attach("plan", "plan")
		bob.wantFile(ann.attachInOtherRoom("plan"), "plan")
		time.Sleep(3 * time.Second)
		dave.wantServed(bob, m.File)
	})
}

// dave sends other content, and ann's copy would prove nothing.
func TestAFalseClaimCostsOneDownloadInARound(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		content := strings.Repeat("plan", 1<<20)
		ann, bob := storeFromOtherRoom(t, lan, content)
		dave := addDesk(t, lan, "dave")
		lan.SetLink(dave.Host, bob.Host, zyretest.Link{Rate: 100_000})
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: 100_000})
		lan.SetLink(dave.Host, ann.Host, zyretest.Link{Rate: 100_000})
		file := bob.last(otherRoom).File
		dave.attach("other", "other") // creates the directory
		dave.must(os.WriteFile(dave.current().files.Path(file.SHA256), []byte(strings.ToUpper(content)), 0o600))
		dave.nameFile(file)
		check.Equal(t, "dave is asked", dave.current().IsSendingFile(), true)
		for dave.current().IsSendingFile() {
			time.Sleep(time.Second)
		}
		time.Sleep(15 * time.Second)
		check.Equal(t, "ann is asked", ann.current().IsSendingFile(), false)
		ann.post("wakes the loop")
		check.Equal(t, "dave is asked again", dave.current().IsSendingFile(), false)
		dave.wantRefused(bob, file)
	})
}

// ann still serves the file to bob because of the other room, which says nothing about dave's messages.
func TestAStoredFileIsNotProvenByAThirdChatOnceItsMessageHasExpired(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := storeFromOtherRoom(t, lan, "secret")
		dave := addDesk(t, lan, "dave")
		m := bob.last(otherRoom)
		dave.nameFile(m.File)
		dave.nameFile(m.File)
		c := bob.current()
		c.mu.Lock()
		e := c.host.entry(m.ID)
		c.history.Erase(e)
		c.dropCopies(e)
		c.mu.Unlock()
		ann.must(ann.current().Join("starts a round"))
		time.Sleep(5 * time.Second)
		dave.wantRefused(bob, m.File)
	})
}

func TestASlowProofDoesNotHoldUpAnotherAuthor(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		large := strings.Repeat("plan", 2<<20)
		ann, bob := storeFromOtherRoom(t, lan, large)
		bob.wantFile(ann.attachInOtherRoom("small"), "small")
		ann.Stop()
		dave := addDesk(t, lan, "dave", skipsSmallFiles)
		lan.SetLink(dave.Host, bob.Host, zyretest.Link{Rate: 100_000})
		dave.attach("plan", large)
		time.Sleep(keptFilesTurn + 5*time.Second)
		erin := addDesk(t, lan, "erin", skipsSmallFiles)
		m := erin.attach("small", "small")
		time.Sleep(5 * time.Second)
		check.Equal(t, "only copies", erin.current().OnlyCopies(), 0)
		erin.wantServed(bob, m.File)
	})
}
