package talk

import (
	"encoding/json"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestOnlyJoinedRoomsWithHistoryAreServed(t *testing.T) {
	f := newFixture(t)
	f.whisperFromBob(model.Encode(f.whisperRecord("private")))
	f.must(f.Join("TEA"))
	f.must(f.host.Say(t.Context(), "TEA", "left"))
	f.must(f.Leave("TEA"))
	verify := func(room string, want int) {
		t.Helper()
		_, err := f.serveDays(t.Context(), &service.Request{Body: model.Encode(room)})
		check.Equal(t, "days of "+room, codeOf(err), want)
		request := fetchRequest{Room: room, Day: f.clock.UnixMicro() / history.DayLength}
		body, err := f.serveFetch(t.Context(), &service.Request{Body: model.Encode(request)})
		check.Equal(t, "fetch of "+room, codeOf(err), want)
		check.Equal(t, "response", string(body), "")
	}
	verify(Whispers, 404)
	verify("TEA", 404)
	verify(FirstRoom, 0)
	f.mode = Live
	verify(FirstRoom, 404)
}

func TestHistoryRequestsAreValidated(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const lastDay = model.MaxOrder / history.DayLength
	for _, tt := range []struct {
		day        int64
		have, want int
	}{
		{0, 0, 0}, {-1, 0, 400}, {lastDay, 0, 0}, {lastDay + 1, 0, 400}, {0, 400_000, 0}, {0, 400_001, 400},
	} {
		request := fetchRequest{Room: FirstRoom, Day: tt.day, Have: make([]byte, tt.have)}
		_, err := f.serveFetch(t.Context(), &service.Request{Body: model.Encode(request)})
		check.Equal(t, fmt.Sprint(tt), codeOf(err), tt.want)
	}
}

func TestAFetchReturnsOnlyMissingSharedRecords(t *testing.T) {
	f := newFixture(t)
	bob := f.enter(bobID, "bob", version)
	known, _ := f.merge(bob, f.roomRecord("known"), 0)
	f.merge(bob, f.roomRecord("missing"), time.Minute)
	ephemeral := f.roomRecord("ephemeral")
	ephemeral.Ephemeral = true
	f.merge(bob, ephemeral, 0)
	f.enter(carolID, "program")
	f.shout(carolID, FirstRoom, "draft")
	request := fetchRequest{Room: FirstRoom, Day: known.Order / history.DayLength, Have: known.ID[:shortIDBytes]}
	body, err := f.serveFetch(t.Context(), &service.Request{Body: model.Encode(request)})
	f.must(err)
	check.Equal(t, "response", string(body), string(model.Encode(agedRecord{f.roomRecord("missing"), 60_000}))+"\n")
}

func TestAnOldDeletionIsStillServed(t *testing.T) {
	const year = 365 * day
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	deletion := deletionBy(signingKey(1), f.roomRecord("regretted"))
	f.receive(bobID, packet{Record: &deletion})
	f.advance(2 * year)
	request := fetchRequest{Room: FirstRoom, Day: deletion.Order / history.DayLength}
	body := check.Must(f.serveFetch(t.Context(), &service.Request{Caller: bobID, Body: model.Encode(request)}))
	served := check.Must(decodeHistory(body, FirstRoom))
	if len(served) != 1 || served[0].Age != (2*year).Milliseconds() {
		t.Errorf("served %s", body)
	}
}

func TestFetchedRecordsAreValidated(t *testing.T) {
	f := newFixture(t)
	records := []record{f.roomRecord("valid"), f.whisperRecord("a"), f.roomRecord("b"), f.roomRecord("c"), f.roomRecord("d")}
	records[2].Room = "TEA"
	records[3].Ephemeral = true
	records[4].Order = -1
	var text []byte
	for _, r := range records {
		text = append(append(text, model.Encode(r)...), '\n')
	}
	if got, err := decodeHistory(text, FirstRoom); err != nil || len(got) != 1 || got[0].Text != "valid" {
		t.Errorf("got %+v, %v", got, err)
	}
	if _, err := decodeHistory(append(text, "{\n"...), FirstRoom); err == nil {
		t.Error("malformed JSON was accepted")
	}
}

func TestClaimedAgesAreClamped(t *testing.T) {
	f := newFixture(t)
	task := syncTask{f.enter(carolID, "carol", version), FirstRoom}
	expired := f.roomRecord("expired")
	expired.Order -= DefaultKeep.Microseconds() + 1
	gained := f.mergeAll(task, []agedRecord{{f.roomRecord("future"), -5000}, {f.roomRecord("ancient"), math.MaxInt64}, {expired, math.MaxInt64}})
	if len(gained) != 2 {
		t.Fatalf("gained %d records", len(gained))
	}
	check.Equal(t, "negative age", gained[0].LocalTime, f.clock.UnixMilli())
	check.Equal(t, "huge age", gained[1].LocalTime, f.clock.Add(-100*365*24*time.Hour).UnixMilli())
}

func TestOnlyChangedDaysAreFetched(t *testing.T) {
	f := newFixture(t)
	task := syncTask{f.enter(bobID, "bob", version, flagHistory), FirstRoom}
	f.merge(task.peer, f.roomRecord("hello"), 0)
	task.peer.fetched[FirstRoom] = map[int64]digest{1: {1}, 2: {9}}
	theirs := f.room(FirstRoom).Days()
	for _, day := range []int64{-1, 0, 1, 2, 3, math.MaxInt64} {
		theirs[day] = digest{1}
	}
	check.Equal(t, "days", f.differingDays(task, theirs), []int64{3, 2, 0})
}

func TestSyncsAreQueuedOnceAndOnlyWhilePossible(t *testing.T) {
	f := newFixture(t)
	f.enter(zyre.ID{1}, "no history", version)
	check.Equal(t, "fetching", f.IsFetchingHistory(), false)
	bob := f.enter(bobID, "bob", version, flagHistory)
	f.enter(carolID, "carol", version, flagHistory)
	f.queueSync(bob, FirstRoom)
	f.handle(&zyre.Event{Kind: zyre.Join, Peer: bobID, Group: "TEA"})
	check.Equal(t, "queued", len(f.syncQueue), 2)
	f.must(f.Join("TEA"))
	f.handle(&zyre.Event{Kind: zyre.Leave, Peer: bobID, Group: FirstRoom})
	f.handle(&zyre.Event{Kind: zyre.Exit, Peer: carolID})
	next, _ := f.nextSync()
	check.Equal(t, "next", next, syncTask{bob, "TEA"})
	check.Equal(t, "fetching during the last sync", f.IsFetchingHistory(), true)
	f.nextSync()
	check.Equal(t, "fetching afterwards", f.IsFetchingHistory(), false)
}

func TestCatchesUp(t *testing.T) {
	f := newFixture(t)
	for flags, want := range map[string]bool{"1 history": true, "1": false, "history": false} {
		check.Equal(t, flags, f.CatchesUp(map[string]string{Header: flags}), want)
	}
	f.mode = Live
	check.Equal(t, "without history", f.CatchesUp(map[string]string{Header: "1 history"}), false)
}

// Whatever a peer sends as history has the same ID after it was stored and passed on.
func FuzzHistory(f *testing.F) {
	seed := record{Room: FirstRoom, From: Address{Node: bobID}, Name: "ann", Order: 1, Text: "hello\n"}
	seed.Sign(signingKey(1))
	f.Add(append(model.Encode(agedRecord{seed, 5}), '\n'))
	f.Fuzz(func(t *testing.T, text []byte) {
		records, _ := decodeHistory(text, FirstRoom)
		for _, r := range records {
			c := newChat("", Options{})
			var e entry
			err := json.Unmarshal(model.Encode(c.history.NewEntry(r.Record, 0)), &e)
			if err != nil || e.Check() != nil || e.Record.ID() != e.ID || !c.addEntry(&e) {
				t.Fatalf("%+v cannot be read again: %v", r, err)
			}
			check.Equal(t, "days", len(c.room(FirstRoom).Days()), 1)
		}
	})
}
