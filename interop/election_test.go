//go:build interop

package interop

import (
	"context"
	"encoding/hex"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

// These tests compare elections with the wire format of the C implementation. elector_test.go simulates a C node.

var (
	lowID  = zyre.ID{15: 1}
	highID = zyre.ID{0: 0xff, 15: 1}
)

// vote returns the body of an ELECT or LEADER message.
func vote(group string, id zyre.ID) []byte {
	return append(shortString(group), shortString(id.String())...)
}

// voted returns the next ELECT or LEADER message, and fails the test if it names a node other than id.
func (f *fake) voted(ctx context.Context, kind byte, group string, id zyre.ID) head {
	f.t.Helper()
	h := f.next(ctx, kind)
	if string(h.body) != string(vote(group, id)) || len(h.rest) != 0 {
		f.t.Errorf("message %d is %q, not %q", kind, h.body, vote(group, id))
	}
	return h
}

// expectNoVotes fails the test if the peer has received more votes than the test has read.
func (f *fake) expectNoVotes() {
	f.t.Helper()
	if n := f.events.count(func(e *programEvent) bool {
		return e.Event == "message" && (e.Frames[0].Content[2] == elect || e.Frames[0].Content[2] == leader)
	}); n > 0 {
		f.t.Errorf("%d unexpected votes\n%v", n, f.events)
	}
}

// member starts a node of ours and a fake peer in group, and waits until they have connected.
func member(t *testing.T, id zyre.ID, group string, cfg zyre.Config) (*ours, *fake) {
	t.Helper()
	f, us := startFake(t, id), startOurs(t, cfg)
	ctx := within(t, stepTimeout)
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(1, group))
	us.await(ctx, zyre.Join, id, inGroup(group))
	f.next(ctx, helloID)
	return us, f
}

func TestAnElectionByteForByte(t *testing.T) {
	// These bytes were captured from a C node. Our sequence numbers are one higher, because a PING follows HELLO.
	us, f := member(t, plainID, "G", zyre.Config{Groups: []string{"G"}})
	ctx := within(t, stepTimeout)
	for _, step := range []struct {
		kind byte
		want string
	}{
		{elect, "aaa1080200030147203030303130323033303430353036303730383039304130423043304430453046"},
		{leader, "aaa1090200040147203030303130323033303430353036303730383039304130423043304430453046"},
	} {
		f.send(step.kind, vote("G", plainID))
		m := f.await(ctx, "message", func(e *programEvent) bool { return e.Frames[0].Content[2] == step.kind })
		if got := hex.EncodeToString(m.Frames[0].Content); got != step.want || len(m.Frames) != 1 {
			t.Errorf("%d frames, the first\n%s, not\n%s", len(m.Frames), got, step.want)
		}
	}
	ev, _ := us.await(ctx, zyre.Leader, plainID, inGroup("G"))
	if id, ok := us.Leader("G"); !ok || id != plainID || ev.Name != "fake" {
		t.Errorf("%v, %q leads, and the event names %q", ok, id, ev.Name)
	}
	f.expectNoVotes()
}

func TestOurElectionOverridesAHigherID(t *testing.T) {
	us, f := member(t, highID, "G", zyre.Config{ID: lowID, Contest: []string{"G"}})
	ctx := within(t, stepTimeout)
	f.expectNoVotes() // the peer may be pyre, which would disconnect after an ELECT
	f.send(elect, vote("G", highID))
	f.voted(ctx, elect, "G", lowID)
	f.send(elect, vote("G", lowID))
	f.voted(ctx, leader, "G", lowID)
	f.send(leader, vote("G", lowID))
	us.await(ctx, zyre.Leader, lowID, inGroup("G"))
	f.expectNoVotes()
	us.refute(zyre.Exit, f.id)
}

func TestALowerCNodeLeads(t *testing.T) {
	us, f := member(t, lowID, "G", zyre.Config{Contest: []string{"G"}})
	ctx := within(t, stepTimeout)
	f.send(elect, vote("G", lowID))
	f.voted(ctx, elect, "G", lowID)
	f.send(leader, vote("G", lowID))
	f.voted(ctx, leader, "G", lowID)
	us.await(ctx, zyre.Leader, lowID, inGroup("G"))
	f.expectNoVotes()
	// The peer leaves and our node is the only candidate, so it sends no message.
	f.send(leave, change("G", 2))
	us.await(ctx, zyre.Leader, us.ID(), inGroup("G"))
	f.expectNoVotes()
}

func TestInvalidLeadersAreIgnored(t *testing.T) {
	us, f := member(t, plainID, "G", zyre.Config{Groups: []string{"G"}})
	ctx := within(t, stepTimeout)
	for _, node := range []string{"", "x", zyre.ID{}.String(), highID.String(), us.ID().String(), plainID.String() + "0"} {
		body := append(shortString("G"), shortString(node)...)
		f.send(elect, body)
		f.send(leader, body)
	}
	f.send(elect, vote("OTHER", plainID))
	f.send(whisper, nil, []byte("still here"))
	us.await(ctx, zyre.Whisper, plainID, saying([]byte("still here")))
	f.send(ping, nil)
	f.next(ctx, pingOK)
	f.expectNoVotes()
	us.refute(zyre.Leader, plainID)
	us.refute(zyre.Leader, us.ID())
	us.refute(zyre.Exit, plainID)
}

func TestZyreJSInAContestedGroupStaysConnected(t *testing.T) {
	// zyre.js counts ELECT as a message out of sequence and disconnects from its sender.
	us, z := pair(t, zyre.Config{ID: lowID, Contest: []string{"CHAT"}}, nil)
	other := startOurs(t, zyre.Config{Contest: []string{"CHAT"}})
	f := startFake(t, highID)
	ctx := within(t, stepTimeout)
	z.do("join", "group", "CHAT")
	us.await(ctx, zyre.Join, z.id, inGroup("CHAT"))
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(1, "CHAT"))
	f.send(elect, vote("CHAT", highID))
	f.voted(ctx, elect, "CHAT", lowID)
	other.await(ctx, zyre.Enter, z.id)
	for _, o := range []*ours{us, other} {
		o.await(ctx, zyre.Leader, lowID, inGroup("CHAT"))
		o.whisper(ctx, z.id, []byte(o.Name()))
		z.await(ctx, "whisper", hears([]byte(o.Name())))
		o.refute(zyre.Exit, z.id)
	}
}
