package namecache

import (
	"fmt"
	"testing"
)

func TestTextReturnsTheNameItWasAskedFor(t *testing.T) {
	slots := make([]string, 8)
	for round := range 3 {
		for i := range 100 {
			want := fmt.Sprint("group ", i*round)
			if got := Text(slots, []byte(want)); got != want {
				t.Fatalf("got %q, want %q", got, want)
			}
		}
	}
}

func TestTextDoesNotAliasTheFrame(t *testing.T) {
	slots := make([]string, 8)
	frame := []byte("CHAT")
	s := Text(slots, frame)
	copy(frame, "NEWS")
	if s != "CHAT" {
		t.Errorf("the name became %q when the frame was reused", s)
	}
}
