//go:build long

package web

import (
	"context"
	"net"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestTheWindowChecksAnEnteredPassphrase(t *testing.T) {
	const generated = "k3vqa-7mzpd-xw2ne-hb6ty-rc4uf-j"
	w, _ := startWindow(t, startServer(t))
	ann := openWindow(t, w)
	check.Equal(t, "blank", ann.ask(request{Do: "enterPassphrase", Text: " \n", Confirmed: true}).Error, "Enter a passphrase.")
	check.Equal(t, "weak", ann.must("enterPassphrase", "office").Warning, weakWarning)
	check.Equal(t, "incomplete", ann.must("enterPassphrase", generated[:29]).Warning, mistypedWarning)
	check.Equal(t, "after warnings", ann.must("passphrases", "").Passphrase, "")

	ann.ask(request{Do: "enterPassphrase", Text: "our  office", Confirmed: true})
	check.Equal(t, "confirmed", ann.must("passphrases", "").Passphrase, "our office")
	ann.must("enterPassphrase", "\u00a0 "+generated+"\r\n")
	check.Equal(t, "pasted", ann.must("passphrases", "").Passphrase, generated)
	ann.must("createPassphrase", "")
	created := ann.must("passphrases", "").Passphrase
	check.Equal(t, "a created one is new and strong", created != generated && !textfile.IsWeak(created), true)
}

func TestOnlyTheWindowSeesOrSetsThePassphrase(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	ann := openWindow(t, w)
	ann.must("createPassphrase", "")
	created := ann.must("passphrases", "").Passphrase
	for _, p := range []*page{joined(t, s, "Mia").open(), linked(t, s, ann).open()} {
		for _, do := range []string{"passphrases", "createPassphrase", "enterPassphrase"} {
			reply := p.ask(request{Do: do, Text: "office", Confirmed: true})
			check.Equal(t, p.self.Name+": "+do, reply.Error+reply.Passphrase, sentence(errOwnerOnly))
		}
	}
	check.Equal(t, "passphrase", ann.must("passphrases", "").Passphrase, created)
}

func TestAHandoverHoldsThePortAndKeepsTheTabs(t *testing.T) {
	w, _ := startWindow(t, startServer(t))
	ann := openWindow(t, w)
	handover := w.HandOver()
	defer handover.Close()
	check.NoError(t, w.Close(t.Context()))
	ann.await(func(f frame) bool { return f.Switching })
	if thief, err := net.Listen("tcp", w.server.address.String()); err == nil {
		thief.Close()
		t.Fatal("the port is free between two windows")
	}

	chat := startServer(t).chat
	next := check.Must(StartWindow(t.Context(), chat, &fakeControls{Chat: chat}, handover, nil))
	defer next.Close(context.Background())
	tab := visitWindow(t, w).dialWith("?auth=" + w.keys.Request)
	check.Equal(t, "the tab's chat", tab.next().Presence.Self.ID, chat.Host().Self().ID())
}

func TestMeshesWithOneNodeIDDoNotShareDrafts(t *testing.T) {
	dir := t.TempDir()
	storage := func(security *zyre.Security) string {
		cfg := zyre.Config{ID: zyre.ID{1}, Interface: "lo", BeaconPort: -1, Security: security}
		chat := check.Must(talk.Start(t.Context(), cfg, talk.Options{Dir: dir}))
		defer chat.Close(context.Background())
		return newServer(chat, Options{}).viewSeat(newGuest(chat.Host())).Guest
	}
	open := storage(nil)
	check.Equal(t, "shared with another mesh", storage(&zyre.Security{Allow: zyre.AllowAny}) == open, false)
	check.Equal(t, "after a restart", storage(nil), open)
}
