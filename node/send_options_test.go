package node

import (
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// Parts of a long message keep a peer connected, unless the whispers to other peers wait for it.
func TestAWhisperThatDelaysOthersWaitsOnlyForSlowPeer(t *testing.T) {
	ann := zre.ID{0xA0}
	for _, delays := range []bool{false, true} {
		s := newScript()
		s.play(t, `config queuemsgs 1
			config slowpeer 1s
			start
			10ms meet A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann
			manual-writes
			20ms whisper A0000000 <5000 bytes>`)
		if err := s.e.Do(s.now, &WhisperTo{Peer: ann, DelaysOthers: delays}, &s.fx); !errors.Is(err, ErrSlowPeer) {
			t.Fatalf("a whisper to a full queue returns %v", err)
		}
		s.play(t, `900ms wrote out1 msgs 0 bytes 0
			run 1.5s`)
		if _, isConnected := s.e.Peer(ann); isConnected == delays {
			t.Errorf("DelaysOthers is %v, and the peer is connected: %v", delays, isConnected)
		}
	}
}

func TestAPublicationThatDelaysNobodyRestartsSlowPeer(t *testing.T) {
	ann := zre.ID{0xA0}
	for _, batch := range []int{0, 1} {
		s := newScript()
		s.play(t, `config queuemsgs 1
			start
			10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1
			manual-writes
			20ms whisper A0000000 "stuck"`)
		for _, step := range []struct {
			until  string
			delays bool
		}{{"4s", true}, {"9s", false}, {"12s", true}} {
			if err := s.e.Do(s.now, &WhisperTo{Peer: ann, DelaysOthers: step.delays, Batch: batch}, &s.fx); !errors.Is(err, ErrSlowPeer) {
				t.Fatalf("a whisper to a full queue returns %v", err)
			}
			s.play(t, "run "+step.until)
		}
		if _, isConnected := s.e.Peer(ann); isConnected != (batch > 0) {
			t.Errorf("Batch is %d, and the peer is connected: %v", batch, isConnected)
		}
	}
}

func TestALayerMessageNeedsConfirmationOnlyAsABatch(t *testing.T) {
	for batch, want := range map[int]int{0: 0, 3: 1} {
		s := newScript()
		s.play(t, `start
			10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
		whisper := &WhisperTo{Peer: zre.ID{0xA0}, Content: [][]byte{[]byte("ZSV1 call")}, Batch: batch}
		if err := s.e.Do(s.now, whisper, &s.fx); err != nil {
			t.Fatal(err)
		}
		if got := len(s.e.Marks(s.now)); got != want {
			t.Errorf("Batch is %d, and there are %d marks, want %d", batch, got, want)
		}
	}
}

func TestSendHasAWireOnlyIfTheSessionCanResume(t *testing.T) {
	for header, want := range map[string]bool{"X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1": true, "X-ZYRE-SESSION=a1,1,0,0": false, "OTHER=1": false} {
		s := newScript()
		s.play(t, `start
			10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann `+header)
		if err := s.e.Do(s.now, &WhisperTo{Peer: zre.ID{0xA0}}, &s.fx); err != nil {
			t.Fatal(err)
		}
		if got := s.fx.Sends[0].Wire != nil; got != want {
			t.Errorf("with the header %s, Send.Wire is set: %v", header, got)
		}
	}
}
