package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	firstRoom = "CHAT"
	day       = 24 * time.Hour
)

var (
	host = model.Address{Node: zyre.ID{0xc0}}
	bob  = model.Address{Node: zyre.ID{0xb0}}
)

// A fixture is the store of ann's chat in firstRoom, with a clock that the test sets.
type fixture struct {
	*Store
	t       *testing.T
	clock   time.Time
	readers Readers
	notices []string
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, clock: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC), readers: Readers{Rooms: []string{firstRoom}}}
	f.Store = New(func() time.Time { return f.clock }, nil)
	return f
}

func (f *fixture) advance(d time.Duration) { f.clock = f.clock.Add(d) }

func (f *fixture) collect(effects Effects) {
	for _, n := range effects.Notices {
		f.notices = append(f.notices, fmt.Sprintf(n.Format, n.Args...))
	}
}

// takeNotices returns the notices since the last call, one per line.
func (f *fixture) takeNotices() string {
	text := strings.Join(f.notices, "\n")
	f.notices = nil
	return text
}

func (f *fixture) cleanUp()                   { f.collect(f.CleanUp(f.readers)) }
func (f *fixture) setKeep(keep time.Duration) { f.collect(f.SetKeep(keep, f.readers)) }

func (f *fixture) add(e *Entry) *Entry {
	_, effects := f.Add(e)
	f.collect(effects)
	return e
}

// roomRecord returns a valid message that bob has just written to firstRoom.
func (f *fixture) roomRecord(text string) model.Record {
	return model.Record{Room: firstRoom, From: bob, Name: "bob", Order: f.clock.UnixMicro(), Time: f.clock.UnixMilli(), Text: text}
}

// whisperRecord is like roomRecord for a whisper to ann.
func (f *fixture) whisperRecord(text string) model.Record {
	r := f.roomRecord(text)
	r.Room = model.Whispers
	r.To = host
	return r
}

// receive adds a peer's record that was written age ago.
func (f *fixture) receive(r model.Record, age time.Duration) *Entry {
	e := f.NewEntry(r, age)
	e.Incoming = r.Room == model.Whispers
	return f.add(e)
}

// write adds a record of a local seat.
func (f *fixture) write(r model.Record) *Entry {
	r.Name = cmp.Or(r.From.Guest, "ann")
	r.Order = f.Room(r.Room).NextOrder(f.clock)
	e := f.NewEntry(r, 0)
	e.Outgoing = true
	e.Incoming = r.IsNote()
	return f.add(e)
}

func (f *fixture) say(room, text string) *Entry {
	return f.write(model.Record{Room: room, From: host, Text: text})
}

// note adds a note of a guest, or of the host for "".
func (f *fixture) note(guest, text string) *Entry {
	self := model.Address{Node: host.Node, Guest: guest}
	return f.write(model.Record{From: self, To: self, Text: text})
}

// passMonth moves the messages of firstRoom and the whispers out of the recent history.
func (f *fixture) passMonth() {
	for range 5 {
		f.advance(maxPause)
		f.say(firstRoom, "filler")
		f.note("", "filler")
	}
	f.cleanUp()
}

// texts returns the archived and then the recent texts of a room.
func (f *fixture) texts(room string) (texts []string) {
	for _, e := range slices.Concat(f.Between(room, 0, model.MaxOrder+1)) {
		texts = append(texts, e.Text)
	}
	return texts
}

func (f *fixture) want(room string, want ...string) {
	f.t.Helper()
	if got := f.texts(room); !slices.Equal(got, want) {
		f.t.Fatalf("the room %q has %q, want %q", room, got, want)
	}
}

// count returns how many messages of a room have a text.
func (f *fixture) count(room, text string) int {
	return len(slices.DeleteFunc(f.texts(room), func(other string) bool { return other != text }))
}
