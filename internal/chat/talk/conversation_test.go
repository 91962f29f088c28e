package talk

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestPagingSkipsNoMessagesOfEqualOrder(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version)
	for _, text := range []string{"a", "b", "c"} {
		f.merge(bob, f.roomRecord(text), 0) // the clock is stopped, so all have one Order
	}
	room := Conversation{Room: FirstRoom}
	all := f.host.Page(room, nil, -1)
	check.Equal(t, "messages", len(all), 3)
	for i := range all {
		before := f.host.Page(room, &all[i], -1)
		check.Equal(t, "before "+all[i].Text, fmt.Sprint(texts(before)), fmt.Sprint(texts(all[:i])))
	}
}

// The model of a conversation is the seat's list of all whispers, filtered.
func TestEachConversationHasTheWhispersThatItsSeatSees(t *testing.T) {
	f := newFixture(t)
	f.signer = signingKey(1)
	f.must(f.SetKeep(Forever))
	seats := []*Seat{f.host, f.admit(miaID, "Mia"), f.admit(tomID, "Tom")}
	for _, s := range seats {
		s.Watch()
	}
	bob := f.enter(bobID, "bob", version, flagPersistent).Who()
	random := rand.New(rand.NewPCG(1, 2))
	for step := range 300 {
		from := random.IntN(len(seats))
		s := seats[from]
		text := fmt.Sprint(step)
		switch own := slices.DeleteFunc(s.Messages(Whispers, -1), func(m Message) bool { return !m.CanDelete }); random.IntN(6) {
		case 0:
			f.whisperFromBob(model.Encode(f.whisperRecord(text)))
		case 1:
			f.must(s.Write(t.Context(), Conversation{Party: check.Must(s.NewParty([]Who{bob, seats[(from+1)%len(seats)].Self()}))}, text))
		case 2:
			if len(own) > 0 {
				f.must(s.Delete(t.Context(), own[random.IntN(len(own))].ID))
			}
		default:
			f.must(s.Whisper(t.Context(), seats[random.IntN(len(seats))].Self(), text))
		}
		if step%100 == 50 {
			f.passMonth()
		}
		f.events.Take()
	}
	check.Equal(t, "some are archived", len(f.Archived(Whispers)) > 0, true)
	for _, s := range seats {
		want := map[string][]string{}
		for _, m := range s.Messages(Whispers, -1) {
			want[m.Conversation().ID()] = append(want[m.Conversation().ID()], m.Text)
		}
		got := map[string][]string{}
		for _, last := range s.LastWhispers() {
			v := last.Conversation()
			for page := []Message{last}; len(page) > 0; page = s.Page(v, &page[0], 3) {
				got[v.ID()] = append(texts(page), got[v.ID()]...)
			}
		}
		check.Equal(t, "conversations of "+s.name, fmt.Sprint(got), fmt.Sprint(want))
	}
}

func TestConcurrentIdenticalMessagesStaySeparate(t *testing.T) {
	f := newFixture(t)
	for _, r := range []record{{Room: FirstRoom, Text: "done"}, {To: f.host.address(), Text: "done"}} {
		// Neither has been sent when the other is composed, and the clock is stopped.
		first := check.Must(f.host.compose(r))
		second := check.Must(f.host.compose(r))
		check.Equal(t, "same ID", first.ID == second.ID, false)
		check.Equal(t, "sorted as composed", first.SortKey < second.SortKey, true)
	}
}
