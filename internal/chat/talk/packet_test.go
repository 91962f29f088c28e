package talk

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestALiveRecordMustComeFromItsAuthor(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version).Member = "bob"
	f.enter(carolID, "carol", version)
	f.receive(carolID, packet{Record: new(f.roomRecord("sent by carol"))})
	f.receive(bobID, packet{Record: new(f.whisperRecord("a whisper"))})
	f.receive(bobID, packet{Record: new(f.roomRecord(strings.Repeat("x", model.MaxRecordText+1)))})
	elsewhere := f.roomRecord("another room")
	elsewhere.Room = "TEA"
	f.receive(bobID, packet{Record: &elsewhere})
	for range 2 {
		f.receive(bobID, packet{Record: new(f.roomRecord("valid"))})
	}
	check.Equal(t, "events", len(f.take(Said)), 1)
	m := f.want(FirstRoom, "valid")[0]
	check.Equal(t, "author", m.From.String(), "✓bob")
	check.Equal(t, "passed on", m.PassedOn, false)
	check.Equal(t, "entries elsewhere", len(f.room("TEA").Entries())+len(f.room(Whispers).Entries()), 0)
}

func TestARelayedRecordIsConfirmedOnlyByItsAuthor(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version).Member = "bob"
	carol := f.enter(carolID, "carol", version)
	carol.Member = "carol"
	r := f.roomRecord("hello")
	for range 2 {
		f.merge(carol, r, 0)
		if m := f.want(FirstRoom, "hello")[0]; !m.PassedOn || m.From.Member != "" {
			t.Errorf("relayed: %+v", m)
		}
	}
	f.receive(bobID, packet{Record: &r})
	if changed := f.take(Changed); len(changed) != 1 || changed[0].Message.PassedOn || changed[0].Message.From.Member != "bob" {
		t.Errorf("confirmed: %+v", changed)
	}
}

func TestARecordOfPlainTextIsNeverAuthenticated(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version).Member = "bob"
	r := f.roomRecord("overheard")
	r.Occurrence = 1
	f.mode = Live
	f.receive(bobID, packet{Record: &r})
	f.want(FirstRoom)
	f.mode = Shared
	f.receive(bobID, packet{Record: &r})
	check.Equal(t, "events", len(f.take(Recalled)), 1)
	if m := f.want(FirstRoom, "overheard")[0]; !m.PassedOn || !m.Plain || m.From.Member != "" {
		t.Errorf("got %+v", m)
	}
}

func TestARecordCannotClaimToBeOurs(t *testing.T) {
	f := newFixture(t)
	r := f.roomRecord("I resign")
	r.From = f.host.address()
	f.merge(f.enter(bobID, "bob", version), r, 0)
	if m := f.want(FirstRoom, "I resign")[0]; m.Own || !m.PassedOn {
		t.Errorf("got %+v", m)
	}
}

func TestPacketsAreLimitedInSize(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version)
	f.receivePacket(bob, padded(model.Encode(packet{Record: new(f.roomRecord("fits"))}), 128<<10))
	f.receivePacket(bob, padded(model.Encode(packet{Record: new(f.roomRecord("too large"))}), 128<<10+1))
	f.want(FirstRoom, "fits")
}

func TestOnlyChatsOfTheClusterSendPackets(t *testing.T) {
	for _, headers := range []map[string]string{nil, {Header: "2"}, {Header: version, clusterHeader: "other"}} {
		f := newFixture(t)
		f.handle(&zyre.Event{Kind: zyre.Enter, Peer: bobID, Name: "bob", Headers: headers})
		f.receive(bobID, packet{Record: new(f.roomRecord("hello"))})
		f.want(FirstRoom)
	}
}

func TestPlainTextFromPeers(t *testing.T) {
	f := newFixture(t)
	f.shout(bobID, FirstRoom, "before it has entered")
	f.enter(bobID, "bob")
	f.enter(carolID, "carol", version)
	full := strings.Repeat("x", 4096)
	f.shout(bobID, "TEA", "another group")
	f.shout(bobID, FirstRoom, full)
	f.shout(bobID, FirstRoom, full+"y")
	f.shout(bobID, FirstRoom, "\xff\r\n")
	f.shout(carolID, FirstRoom, strings.Repeat("x", model.MaxRecordText))
	f.shout(carolID, FirstRoom, strings.Repeat("x", model.MaxRecordText+1))
	f.want(FirstRoom, full, full+"… (4097 bytes)", "\xff", full+"… (16201 bytes)")
	check.Equal(t, "drafts", len(f.drafts), 2)
	check.Equal(t, "entries in TEA", len(f.room("TEA").Entries()), 0)

	f.handle(&zyre.Event{Kind: zyre.Whisper, Peer: carolID, Frames: [][]byte{[]byte("not"), []byte("a packet")}})
	f.peers[bobID].Command = "ping"
	f.handle(&zyre.Event{Kind: zyre.Whisper, Peer: bobID, Frames: [][]byte{[]byte("greeting")}})
	check.Equal(t, "plain", f.want(Whispers, "not", "a packet")[0].Plain, true)
}

func TestTheChatWithTheLowestIDRecordsPlainTextFirst(t *testing.T) {
	f := newFixture(t)
	f.enter(carolID, "higher ID", version, flagHistory)
	f.enter(bobID, "no history", version)
	for i, want := range []int{1, 2, 3, 4, 4} {
		check.Equal(t, "rank", f.recorderRank(FirstRoom), want)
		f.enter(zyre.ID{1, byte(i)}, "lower ID", version, flagHistory)
	}
	check.Equal(t, "rank in another room", f.recorderRank("TEA"), 1)
}

func TestPresenceIsValidated(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version)
	guests := []people.Guest{{ID: "short", Name: "Mia"}, {Name: "Mia"}, {ID: miaID, Name: "✓Mia"}, {ID: tomID, Name: " Tom ", Here: true, Seen: f.clock}}
	f.receive(bobID, packet{Presence: &presence{Name: "✓root", Guests: guests}})
	if bob.Who().Name != "bob" || len(bob.Guests()) != 1 || bob.Guests()[0] != (people.Guest{ID: tomID, Name: "Tom", Here: true}) {
		t.Errorf("%s has the guests %+v", bob.Who(), bob.Guests())
	}

	guests = nil
	for i := range MaxGuests + 1 {
		guests = append(guests, people.Guest{ID: fmt.Sprintf("%032x", i), Name: "Mia"})
	}
	f.receive(bobID, packet{Presence: &presence{Name: "Robert", Guests: guests}})
	check.Equal(t, "guests", len(bob.Guests()), MaxGuests)
	check.Equal(t, "name", bob.Who().Name, "Robert")
	bob.Member = "bob"
	f.receive(bobID, packet{Presence: &presence{Name: "Robert"}})
	check.Equal(t, "name of a member", bob.Who().Name, "bob")
}

func TestAWrongClockIsReportedOnce(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	for i, skew := range []time.Duration{10 * time.Minute, -10*time.Minute - time.Millisecond, time.Hour} {
		f.receive(bobID, packet{Presence: &presence{Time: f.clock.Add(skew).UnixMilli()}})
		check.Equal(t, fmt.Sprint("notices at ", skew), len(f.take(Notice)), i%2)
	}
}

func TestAPeerOnlyAdvancesTheTimeOfARoom(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	now := f.clock.UnixMicro()
	for _, tt := range []struct{ claimed, want int64 }{
		{0, now}, {-5, now}, {model.MaxOrder + 1, now}, {1000, 1001}, {500, 1001}, {2000, 2001}, {model.MaxOrder, 2001},
		{orderLimit(f.clock) + 1, 2001}, {orderLimit(f.clock), orderLimit(f.clock)},
	} {
		f.receive(bobID, packet{Presence: &presence{Rooms: map[string]int64{FirstRoom: tt.claimed, "TEA": 1}}})
		check.Equal(t, fmt.Sprint("time after ", tt.claimed), f.room(FirstRoom).NextOrder(f.clock), tt.want)
	}
	check.Equal(t, "room that was not joined", f.history.HasRoom("TEA"), false)
}

func TestPresenceIsSentAgainWhenItIsNeeded(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	f.enter(carolID, "not a chat")
	check.Equal(t, "at first", len(f.takeDuePackets()), 1)
	f.handle(&zyre.Event{Kind: zyre.Join, Peer: bobID, Group: "TEA"})
	check.Equal(t, "after a join elsewhere", len(f.takeDuePackets()), 0)
	f.handle(&zyre.Event{Kind: zyre.Join, Peer: bobID, Group: FirstRoom})
	check.Equal(t, "after a join", len(f.takeDuePackets()), 1)
	f.admit(miaID, "Mia")
	check.Equal(t, "guest", f.takeDuePackets()[bobID][0].Presence.Guests[0], people.Guest{ID: miaID, Name: "Mia"})
}

func TestTextIsValidatedBeforeItIsSent(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia").Self()
	for text, isValid := range map[string]bool{longText: true, longText + "x": false, "\xff": false} {
		check.Equal(t, "Say", f.host.Say(t.Context(), FirstRoom, text) == nil, isValid)
		check.Equal(t, "Whisper", f.host.Whisper(t.Context(), mia, text) == nil, isValid)
		raw, err := f.WhisperRaw(t.Context(), mia, text)
		check.Equal(t, "WhisperRaw to a guest", err == nil && !raw, isValid)
	}
	if raw, err := f.SayRaw(t.Context(), FirstRoom, "\xff"); !raw || !errors.Is(err, ErrAlone) {
		t.Errorf("SayRaw: %t, %v", raw, err)
	}
	if raw, err := f.SayRaw(t.Context(), FirstRoom, longText+"x"); raw || err != nil {
		t.Errorf("SayRaw: %t, %v", raw, err)
	}
	f.want(FirstRoom, longText, longText+"x")
}

func TestAChatWithoutHistoryNeedsAnAudience(t *testing.T) {
	f := newFixture(t)
	f.mode = Live
	check.Equal(t, "Say", f.host.Say(t.Context(), FirstRoom, "alone"), ErrAlone)
	check.Equal(t, "Attach", f.host.Attach(t.Context(), FirstRoom, "a", strings.NewReader("")), nil) // an inbox may join later
	f.admit(miaID, "Mia")
	f.must(f.host.Say(t.Context(), FirstRoom, "hello"))
	check.Equal(t, "another room", f.host.Say(t.Context(), "TEA", "hello") != nil, true)
	f.cancel()
	check.Equal(t, "after Close", f.host.Say(t.Context(), FirstRoom, "late") != nil, true)
	f.want(FirstRoom, "", "hello")
}
