package talk

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestInvalidWhispersAreRefused(t *testing.T) {
	f := newFixture(t)
	changed := func(change func(*record)) []byte {
		r := f.whisperRecord("invalid")
		change(&r)
		return model.Encode(r)
	}
	for name, body := range map[string][]byte{
		"from another node": changed(func(r *record) { r.From.Node = carolID }),
		"from the receiver": changed(func(r *record) { r.From.Node = f.node.ID() }),
		"to another node":   changed(func(r *record) { r.To.Node = carolID }),
		"with a room":       changed(func(r *record) { r.Room = FirstRoom }),
		"not JSON":          []byte("{"),
		"too large":         padded(model.Encode(f.whisperRecord("large")), maxPacket+1),
	} {
		_, code := f.whisperFromBob(body)
		check.Equal(t, name, code, 400)
	}
	_, code := f.whisperFromBob(changed(func(r *record) { r.To.Guest = miaID }))
	check.Equal(t, "to an unknown guest", code, 410)

	state, _ := f.whisperFromBob(padded(model.Encode(f.whisperRecord("valid")), maxPacket))
	check.Equal(t, "largest whisper", state, Delivered)
	m := f.want(Whispers, "valid")[0]
	if m.From.Node != bobID || m.To.Name != "ann" || m.Own || m.PassedOn || m.Plain || !m.Unread || m.State != "" {
		t.Errorf("got %+v", m)
	}
}

func TestAClosingChatAcceptsNoWhisper(t *testing.T) {
	f := newFixture(t)
	f.cancel()
	_, err := f.serveWhisper(t.Context(), &service.Request{Caller: bobID, Body: model.Encode(f.whisperRecord("late"))})
	check.Equal(t, "busy", errors.Is(err, service.ErrBusy), true)
	f.want(Whispers)
}

func TestARepeatedWhisperReportsItsCurrentState(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	r := f.whisperRecord("hello")
	r.To.Guest = miaID
	for range 2 {
		state, _ := f.whisperFromBob(model.Encode(r))
		check.Equal(t, "state", state, Held)
	}
	wantTexts(t, mia, Whispers, "hello")
	f.Dismiss(miaID)
	_, code := f.whisperFromBob(model.Encode(r))
	check.Equal(t, "code after the dismissal", code, 410)
}

func TestRecentWhispersAreRecognizedWithoutHistory(t *testing.T) {
	f := newFixture(t)
	for i := range maxRecentWhispers + 1 {
		f.whisperFromBob(model.Encode(f.whisperRecord(fmt.Sprint(i))))
		f.events.Take()
	}
	f.history.Unload() // as after a restart
	for _, text := range []string{"1", "0"} {
		state, _ := f.whisperFromBob(model.Encode(f.whisperRecord(text)))
		check.Equal(t, "state", state, Delivered)
	}
	f.want(Whispers, "0")
}

// addHeld adds a whisper from ann that bob holds for his guest.
func (f *fixture) addHeld(text string) *entry {
	e, err := f.host.compose(record{To: Address{Node: bobID, Guest: miaID}, Text: text})
	f.must(err)
	e.State = Held
	f.addWhisper(e)
	return e
}

func TestOnlyTheReceiversNodeSettlesAWhisper(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	f.enter(carolID, "carol", version)
	first := f.addHeld("first")
	second := f.addHeld("second")
	f.receive(carolID, packet{Receipt: &receipt{first.ID, Delivered}})
	f.receive(bobID, packet{Receipt: &receipt{digest{1}, Delivered}})
	wantStates(t, f.host, Held, Held)

	f.receive(bobID, packet{Receipt: &receipt{first.ID, Delivered}})
	f.receive(bobID, packet{Receipt: &receipt{second.ID, "made up"}})
	wantStates(t, f.host, Delivered, Failed)
	f.receive(bobID, packet{Receipt: &receipt{first.ID, Failed}})
	f.receive(bobID, packet{Receipt: &receipt{second.ID, Delivered}})
	wantStates(t, f.host, Delivered, Failed)
}

func TestAPeersReasonIsTruncated(t *testing.T) {
	f := newFixture(t)
	f.finishWhisper(f.addHeld("hello"), "", errors.New(strings.Repeat("x", 256)))
	check.Equal(t, "length", len(f.want(Whispers, "hello")[0].Reason), 255)
}

func TestAReceiptIsSentOnceForTheGuestWhoReturns(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.admit(tomID, "Tom")
	r := f.whisperRecord("hello")
	for _, guest := range []string{tomID, miaID} {
		r.To.Guest = guest
		f.whisperFromBob(model.Encode(r))
	}
	mia.Watch()
	check.Equal(t, "packets while bob is offline", len(f.takeDuePackets()), 0)
	f.enter(bobID, "bob", version)
	if due := f.takeDuePackets()[bobID]; len(due) != 2 || *due[1].Receipt != (receipt{r.ID(), Delivered}) {
		t.Errorf("got %s", model.Encode(due))
	}
	check.Equal(t, "packets afterwards", len(f.takeDuePackets()), 0)
}

func TestAWhisperNeverGoesToAnotherKey(t *testing.T) {
	f := newFixture(t)
	f.people.Restore([]*people.Contact{{Node: bobID, Name: "bob", Member: "carol"}})
	to := Who{Node: bobID, Member: "bob"}
	_, rawErr := f.WhisperRaw(t.Context(), to, "\xff")
	for _, err := range []error{rawErr, f.host.Whisper(t.Context(), to, "secret"), f.host.AttachFor(t.Context(), to, "a", strings.NewReader(""))} {
		if err == nil || !strings.Contains(err.Error(), "another key") {
			t.Errorf("got %v", err)
		}
	}
	if f.host.Whisper(t.Context(), Who{Node: carolID}, "secret") == nil {
		t.Error("a whisper to a stranger was accepted")
	}
	f.want(Whispers)
}

func TestUndeliveredWhispersAreLimitedPerSeat(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version, flagPersistent).Who()
	mia := f.admit(miaID, "Mia")
	for range 999 {
		f.outbox.Begin(f.ctx, &entry{From: mia.address(), To: bob.Address}).End()
	}
	f.must(mia.Whisper(t.Context(), bob, "last"))
	if err := mia.Whisper(t.Context(), bob, "one more"); err == nil || !strings.Contains(err.Error(), "1000 of your whispers") {
		t.Errorf("got %v", err)
	}
	f.must(f.host.Whisper(t.Context(), bob, "from the host"))
	check.Equal(t, "whispers of the host", f.AwaitWhispers(t.Context()), 1)
}

func TestWhispersFailOnlyWhenTheirReceiverCannotReturn(t *testing.T) {
	for _, tt := range []struct {
		flag, reason string
		fails        bool
	}{
		{"", zyre.ReasonGoodbye, true},
		{"", zyre.ReasonRefused, true},
		{"", zyre.ReasonExpired, false},
		{flagPersistent, zyre.ReasonGoodbye, false},
	} {
		f := newFixture(t)
		f.enter(bobID, "bob", version, tt.flag)
		deliveries := map[zyre.ID]*outbox.Delivery{}
		for _, id := range []zyre.ID{bobID, carolID} {
			deliveries[id] = f.outbox.Begin(f.ctx, &entry{To: Address{Node: id}})
		}
		f.handle(&zyre.Event{Kind: zyre.Exit, Peer: bobID, Reason: tt.reason})
		failed := map[zyre.ID]bool{}
		for id, d := range deliveries {
			failed[id] = d.Context().Err() != nil
		}
		if failed[bobID] != tt.fails || failed[carolID] || f.peers[bobID] != nil {
			t.Errorf("%+v: failed %v", tt, failed)
		}
	}
}

func TestImplausibleTimesAreReplaced(t *testing.T) {
	now := time.UnixMilli(1 << 40)
	for _, tt := range []struct {
		room    string
		offset  time.Duration
		isShown bool
	}{
		{FirstRoom, 2*time.Minute - time.Millisecond, true},
		{FirstRoom, 2 * time.Minute, false},
		{FirstRoom, -2*time.Minute + time.Millisecond, true},
		{FirstRoom, -2 * time.Minute, false},
		{Whispers, 2 * time.Minute, false},
		{Whispers, -DefaultKeep + time.Millisecond, true},
		{Whispers, -DefaultKeep, false},
	} {
		e := entry{Room: tt.room, Time: now.Add(tt.offset).UnixMilli(), LocalTime: now.UnixMilli()}
		check.Equal(t, fmt.Sprint(tt), !e.ShownTime().Equal(now), tt.isShown)
	}
}
