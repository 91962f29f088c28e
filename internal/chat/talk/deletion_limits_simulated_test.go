//go:build long

package talk

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestDeletionsByPeersShareARewrite(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob", func(d *desk) { d.opt.History = Live })
		for range 300 { // a rewrite of these delays the next by over 4 s
			bob.must(bob.seat().Say(t.Context(), FirstRoom, strings.Repeat("x", MaxText)))
		}
		for i := range 4 {
			bob.say(fmt.Sprint("secret", i))
		}
		bob.delete("secret0")
		check.Equal(t, "after the first deletion", ann.filesWith("secret0"), "")
		bob.delete("secret1")
		check.Equal(t, "messages", len(search(ann.seat(), "secret", 4)), 2)
		check.Equal(t, "right after the second", ann.filesWith("secret1"), history.JournalFile)
		time.Sleep(4 * time.Second)
		check.Equal(t, "later", ann.filesWith("secret1"), "")

		bob.delete("secret2")
		atCrash, err := os.ReadFile(ann.path(history.JournalFile))
		ann.must(err)
		ann.Stop()
		check.Equal(t, "after closing", ann.filesWith("secret2"), "")
		ann.must(os.WriteFile(ann.path(history.JournalFile), atCrash, 0o600))
		ann.restart()
		check.Equal(t, "after a crash", ann.filesWith("secret2"), "")
		check.Equal(t, "messages", len(search(ann.seat(), "secret", 4)), 1)
	})
}

func TestAGuestsDeletionsCountAsWaitingWhispers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		to := bob.seat().Self()
		bob.Stop()
		mia, err := ann.current().Admit(miaID, "Mia")
		ann.must(err)
		for _, s := range []*Seat{mia, ann.seat()} {
			ann.must(s.Whisper(t.Context(), to, "hi"))
			ann.must(s.Delete(t.Context(), s.Messages(Whispers, 1)[0].ID))
			time.Sleep(time.Second)
			check.Equal(t, "the place is free", ann.current().checkOutbox(s.address(), to, outbox.MaxWaiting) == nil, s != mia)
		}
	})
}

func TestAnotherAuthorsMessageGrantsNoWhisperedFile(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		dave := addDesk(t, lan, "dave")
		m := ann.whisperFiles(bob, "plan")
		dave.must(errorOf(dave.seat().say(t.Context(), record{Room: FirstRoom, File: m.File})))
		time.Sleep(time.Second)
		dave.wantRefused(bob, m.File)

		published := ann.attach("a", "plan")
		ann.Stop()
		time.Sleep(time.Second)
		dave.wantFile(published, "plan")
	})
}
