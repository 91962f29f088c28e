package talk

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// The IDs of the peers and guests that tests invent.
var (
	bobID   = zyre.ID{0xb0}
	carolID = zyre.ID{0xca}
	miaID   = strings.Repeat("a", model.GuestDigits)
	tomID   = strings.Repeat("b", model.GuestDigits)
)

// The limits and file names of the history, as documented.
const (
	maxPause      = 7 * day
	clockGrace    = day
	segmentSuffix = ".jsonl"
	firstSegment  = "000001" + segmentSuffix

	// largeCount is the number of the longest messages that one person's share holds, and a few more.
	largeCount = (16<<20)/MaxText + 10
)

var longText = strings.Repeat("x", MaxText)

// orderLimit returns the highest plausible order at a time in this century.
func orderLimit(now time.Time) int64 { return 100*365*history.DayLength + now.UnixMicro()*3/2 }

// A fixture is a chat of ann in FirstRoom whose goroutines do not run. Tests set its clock, and pass it
// the events that peers would cause.
type fixture struct {
	*Chat
	t     *testing.T
	clock time.Time
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{t: t, clock: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)}
	f.Chat = newChat("", Options{Now: func() time.Time { return f.clock }})
	var err error
	f.node, err = zyre.Start(t.Context(), zyre.Config{Name: "ann", ID: zyre.ID{0xc0}, Interface: "lo", BeaconPort: -1})
	f.must(err)
	f.people.SetNode(f.node)
	f.ctx, f.cancel = context.WithCancel(t.Context())
	f.stopped = context.Background()
	f.host.name = "ann"
	f.joined = []string{FirstRoom}
	f.files = attachments.New(f.filesConfig(t.TempDir(), Limits{}))
	t.Cleanup(func() { f.must(errors.Join(f.Close(context.Background()), f.node.Close(context.Background()))) })
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	check.NoError(f.t, err)
}

func (f *fixture) advance(d time.Duration) { f.clock = f.clock.Add(d) }

// enter connects a peer in FirstRoom. Without flags, it is not a chat.
func (f *fixture) enter(id zyre.ID, name string, flags ...string) *peer {
	f.handle(&zyre.Event{Kind: zyre.Enter, Peer: id, Name: name, Headers: map[string]string{Header: strings.Join(flags, " ")}})
	f.handle(&zyre.Event{Kind: zyre.Join, Peer: id, Group: FirstRoom})
	f.events.Take()
	return f.peers[id]
}

func (f *fixture) receive(from zyre.ID, p packet) {
	f.handle(&zyre.Event{Kind: zyre.Whisper, Peer: from, Frames: p.frames()})
}

func (f *fixture) shout(from zyre.ID, group, text string) {
	f.handle(&zyre.Event{Kind: zyre.Shout, Peer: from, Group: group, Frames: [][]byte{[]byte(text)}})
}

// roomRecord returns a valid message that bob has just written to FirstRoom.
func (f *fixture) roomRecord(text string) record {
	return record{Room: FirstRoom, From: Address{Node: bobID}, Name: "bob", Order: f.clock.UnixMicro(), Time: f.clock.UnixMilli(), Text: text}
}

// whisperRecord is like roomRecord for a whisper to ann.
func (f *fixture) whisperRecord(text string) record {
	r := f.roomRecord(text)
	r.Room = Whispers
	r.To = f.host.address()
	return r
}

// whisperFromBob delivers a whisper, and returns the state in the response or its error code.
func (f *fixture) whisperFromBob(body []byte) (State, int) {
	answer, err := f.serveWhisper(f.t.Context(), &service.Request{Caller: bobID, Body: body})
	return State(answer), codeOf(err)
}

// codeOf returns the code of a service's failure, 0 for nil, or -1 for another error.
func codeOf(err error) int {
	if failure, ok := errors.AsType[*service.Failure](err); ok {
		return failure.Code
	}
	if err != nil {
		return -1
	}
	return 0
}

func (f *fixture) admit(id, name string) *Seat {
	f.t.Helper()
	s, err := f.Admit(id, name)
	f.must(err)
	return s
}

func (f *fixture) want(room string, want ...string) []Message {
	f.t.Helper()
	return wantTexts(f.t, f.host, room, want...)
}

// take empties the host's queue, and returns its events of one kind.
func (f *fixture) take(kind Kind) []Event {
	return slices.DeleteFunc(f.events.Take(), func(ev Event) bool { return ev.Kind != kind })
}

// padded returns JSON with trailing spaces up to a size.
func padded(text []byte, size int) []byte {
	return append(text, strings.Repeat(" ", size-len(text))...)
}
