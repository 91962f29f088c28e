package talk

import (
	"bytes"
	"crypto/ed25519"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func signingKey(seed byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
}

func TestOnlyTheSignerCanDelete(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	unsigned := f.roomRecord("unsigned")
	f.advance(time.Second)
	signed := f.roomRecord("signed")
	signed.Sign(signingKey(1))
	genuine := deletionBy(signingKey(1), signed)
	replayed, moved, bare := genuine, genuine, genuine
	replayed.Signature = signed.Signature
	moved.Order++
	bare.Signer, bare.Signature = nil, nil
	otherKey := deletionBy(signingKey(2), signed)
	for _, r := range []record{otherKey, unsigned, signed, replayed, moved, bare, deletionBy(signingKey(3), signed), deletionBy(signingKey(1), unsigned)} {
		f.receive(bobID, packet{Record: &r})
	}
	f.want(FirstRoom, "unsigned", "signed")

	for _, r := range []record{genuine, deletionBy(signingKey(1), genuine), signed, genuine} {
		f.receive(bobID, packet{Record: &r})
	}
	f.shout(bobID, FirstRoom, "signed")
	f.want(FirstRoom, "unsigned")
	check.Equal(t, "events", len(f.take(Deleted)), 1)
	check.Equal(t, "unread", len(f.Host().UnreadMessages(FirstRoom)), 1)
}

func TestADeletionDoesNotSetTheRoomTimeBack(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	f.receive(bobID, packet{Record: new(f.roomRecord("first"))})
	f.advance(time.Minute)
	deletion := deletionBy(signingKey(1), f.roomRecord("missed"))
	f.advance(time.Hour)
	f.receive(bobID, packet{Record: &deletion})
	check.Equal(t, "order", f.room(FirstRoom).NextOrder(f.clock), f.clock.UnixMicro())
}

func TestWhichSeatsCanDelete(t *testing.T) {
	f := newFixture(t)
	f.signer = signingKey(1)
	mia := f.admit(miaID, "Mia")
	tom := f.admit(tomID, "Tom")
	for name, tt := range map[string]struct {
		author, deleter *Seat
		isAllowed       bool
	}{
		"own": {mia, mia, true}, "by the host": {mia, f.host, true}, "on a device": {f.host, f.DeviceSeat(), true},
		"the host's": {f.host, mia, false}, "another guest's": {mia, tom, false}, "a guest's on a device": {mia, f.DeviceSeat(), false},
	} {
		f.must(tt.author.Say(t.Context(), FirstRoom, name))
		m := tt.deleter.Messages(FirstRoom, 1)[0]
		check.Equal(t, name, m.CanDelete, tt.isAllowed)
		check.Equal(t, name, tt.deleter.Delete(t.Context(), m.ID) == nil, tt.isAllowed)
		_, isKept := f.host.Message(m.ID)
		check.Equal(t, name, isKept, !tt.isAllowed)
	}
}

func TestDeletingACopyKeepsTheOtherAttachment(t *testing.T) {
	f := newFixture(t)
	f.signer = signingKey(1)
	for _, s := range []*Seat{f.host, f.admit(miaID, "Mia")} {
		f.must(s.Attach(t.Context(), FirstRoom, "plan", strings.NewReader("draft")))
	}
	for i, m := range f.want(FirstRoom, "", "") {
		f.must(f.host.Delete(t.Context(), m.ID))
		check.Equal(t, "stored", f.files.Has(t.Context(), m.File), i == 0)
	}
}

func TestMalformedPartiesAreRejected(t *testing.T) {
	f := newFixture(t)
	bob := participant{Node: bobID}
	ann := participant{Address: f.host.address()}
	carol := participant{Node: carolID}
	mia := participant{Node: carolID, Guest: miaID}
	otherKey := bob
	otherKey.Key[0] = 1
	for _, with := range [][]participant{{bob, ann}, {ann, bob, carol}, {bob, ann, ann}, {ann, carol, mia}, {bob, carol, mia}, {otherKey, ann, carol}} {
		_, code := f.whisperFromBob(model.Encode(envelope{Record: f.whisperRecord("bad"), With: with}))
		check.Equal(t, "code", code, 400)
	}
	f.whisperFromBob(model.Encode(envelope{Record: f.whisperRecord("good"), With: []participant{bob, ann, carol}}))
	f.want(Whispers, "good")
}
