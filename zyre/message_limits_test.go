package zyre

import (
	"errors"
	"strings"
	"testing"
)

// A sender gets an error that names the limit of a peer, and stays connected.
func TestErrorReportsThePeersLimit(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Groups = []string{"G"}
	alice := startReal(t, cfg)
	cfg.Name, cfg.Limits = "bob", Limits{Message: 1 << 20, Frames: 100}
	bob := startReal(t, cfg)
	awaitConnected(t, alice, bob)
	for want, frames := range map[string][][]byte{
		"Limits.Message is 1048576 at bob": {make([]byte, 1<<20+1)},
		"Limits.Frames is 100 at bob":      make([][]byte, 101),
	} {
		for _, err := range []error{
			alice.Whisper(t.Context(), bob.ID(), frames...), alice.Shout(t.Context(), "G", frames...),
		} {
			if !errors.Is(err, ErrTooLarge) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
	}
	send(t, alice.Whisper(t.Context(), bob.ID(), make([]byte, 1<<20)))
	for ev, err := range bob.Events(t.Context()) {
		send(t, err)
		if ev.Kind == Exit {
			t.Fatalf("EXIT %s", ev.Reason)
		}
		if ev.Kind == Whisper {
			break
		}
	}
	if err := alice.Whisper(t.Context(), alice.ID()); !errors.Is(err, ErrUnknownPeer) || !strings.Contains(err.Error(), "own ID") {
		t.Errorf("a whisper to this node: %v", err)
	}
}
