package talk

import (
	"crypto/ed25519"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyItsSignatureMakesAFetchedMessageOwn(t *testing.T) {
	f := newFixture(t)
	_, f.signer, _ = ed25519.GenerateKey(nil)
	_, stranger, _ := ed25519.GenerateKey(nil)
	bob := f.enter(bobID, "bob", version)
	for text, sign := range map[string]func(*record){
		"own":         func(r *record) { r.Sign(f.signer) },
		"unsigned":    func(*record) {},
		"another key": func(r *record) { r.Sign(stranger) },
		"changed":     func(r *record) { r.Sign(f.signer); r.Time++ },
	} {
		r := f.roomRecord(text)
		r.From = f.host.address()
		sign(&r)
		e, _ := f.merge(bob, r, 0)
		check.Equal(t, text, f.host.view(e).Own, text == "own")
	}
}

func TestAContactOfAnEarlierReleaseOwnsItsID(t *testing.T) {
	f := newFixture(t)
	f.people.Restore([]*people.Contact{{Node: bobID, Name: "bob", Key: curve.Key{1}}})
	f.people.RestoreOwners(nil)
	bob := check.Must(f.host.Find(bobID.String()))[0]
	check.Equal(t, "the ID", bob.PersonID(), bobID.String())
	whisper := &entry{To: bob.Address, Outgoing: true, Receiver: bob.Who}
	for key, want := range map[curve.Key]bool{{1}: true, {2}: false} {
		check.Equal(t, "may fetch a whispered file", f.wasSentTo(whisper, &peer{Peer: &people.Peer{ID: bobID, Key: key}}), want)
	}
}

func TestClaimedNamesAreLimitedAfterNormalization(t *testing.T) {
	f := newFixture(t)
	expanding := strings.Repeat("\ufdfa", 80)
	shown := f.forDisplay(Who{Name: expanding, Host: expanding})
	check.Equal(t, "the name is short", len(model.Fold(shown.Name)) <= model.MaxNameBytes, true)
	check.Equal(t, "the host's name is short", len(model.Fold(shown.Host)) <= model.MaxNameBytes, true)
	for _, name := range []string{strings.Repeat("x", 255), strings.Repeat("ᾆ", 85), strings.Repeat("한", 85), "\ufdfa", "a\xffb"} {
		check.Equal(t, "an ordinary name", f.forDisplay(Who{Name: name}).Name, name)
	}
}

func TestOnlyItsSenderIsAskedForAWhisperedFile(t *testing.T) {
	f := newFixture(t)
	r := f.whisperRecord("")
	r.File = File{Name: "plan", Size: 1, SHA256: miaID + miaID}
	check.Must(f.acceptWhisper(envelope{Record: r}, Who{KeyTag: model.KeyTagOf(curve.Key{1})}, false))
	for key, want := range map[curve.Key]int{{1}: 1, {2}: 0} {
		f.peers[bobID] = &peer{Peer: &people.Peer{ID: bobID, Key: key}}
		check.Equal(t, "files to request", len(f.nextPending(bobID)), want)
	}
}
