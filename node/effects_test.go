package node

import (
	"reflect"
	"testing"

	"github.com/zyremesh/go-zyre/internal/node/backlog"
	"github.com/zyremesh/go-zyre/zre"
)

// An effect that survived Reset would be performed twice.
func TestResetEmptiesEveryEffect(t *testing.T) {
	var fx Effects
	for field, value := range reflect.ValueOf(&fx).Elem().Fields() {
		var isKept bool
		switch {
		case !field.IsExported():
		case value.Kind() == reflect.Bool:
			value.SetBool(true)
			fx.Reset()
			isKept = value.Bool()
		default:
			value.Set(reflect.MakeSlice(field.Type, 1, 1))
			fx.Reset()
			isKept = value.Len() != 0
		}
		if isKept {
			t.Errorf("Reset keeps %s", field.Name)
		}
	}
}

// A driver keeps its Effects for as long as the node runs.
func TestResetReleasesMessagesAndLargeBuffers(t *testing.T) {
	events := []Event{{Frames: [][]byte{[]byte("text")}}}
	sends := []Send{{Msg: &zre.Msg{}}}
	fx := Effects{Events: events, Sends: sends}
	fx.Reset()
	if events[0].Frames != nil {
		t.Error("Reset keeps the frames of an event")
	}
	if sends[0].Msg != nil {
		t.Error("Reset keeps a message that was sent")
	}
	fx.Sends = make([]Send, 10000)
	fx.Reset()
	if cap(fx.Sends) != 0 {
		t.Errorf("Reset keeps room for %d messages", cap(fx.Sends))
	}
}

func TestResetReleasesAndReusesEncodedMessages(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
	var fx Effects
	var wires [2]*backlog.Wire
	for i := range wires {
		if err := s.e.Do(s.now, &WhisperTo{Peer: zre.ID{0xA0}}, &fx); err != nil {
			t.Fatal(err)
		}
		wires[i] = fx.Sends[0].Wire
		fx.Reset()
		if !reflect.ValueOf(*wires[i]).IsZero() {
			t.Errorf("Reset keeps the encoded form of whisper %d", i+1)
		}
	}
	if wires[0] != wires[1] {
		t.Error("the second whisper does not reuse the memory of the first")
	}
}

func TestStallsArePrinted(t *testing.T) {
	fx := Effects{Stalls: []Stall{{Peer: zre.ID{0xA0}}, {Peer: zre.ID{0xB0}, Inbound: true}}}
	if got, want := fx.String(), "stall to A0000000\nstall from B0000000\n"; got != want {
		t.Errorf("the stalls are printed as %q, want %q", got, want)
	}
}
