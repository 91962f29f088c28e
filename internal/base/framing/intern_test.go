package framing

import (
	"bytes"
	"fmt"
	"testing"
)

func TestTextReturnsTheNameItWasAskedFor(t *testing.T) {
	slots := make([]string, 8)
	for round := range 3 {
		for i := range 100 {
			want := fmt.Sprint("group ", i*round)
			if got := Intern(slots, []byte(want)); got != want {
				t.Fatalf("got %q, want %q", got, want)
			}
		}
	}
}

func TestTextDoesNotAliasTheFrame(t *testing.T) {
	slots := make([]string, 8)
	frame := []byte("CHAT")
	s := Intern(slots, frame)
	copy(frame, "NEWS")
	if s != "CHAT" {
		t.Errorf("the name became %q when the frame was reused", s)
	}
}

func TestOnlyNamesOfUpTo255BytesAreCached(t *testing.T) {
	slots := make([]string, 1)
	name := bytes.Repeat([]byte("n"), 255)
	for _, b := range [][]byte{name, nil, bytes.Repeat([]byte("x"), 256)} {
		if got := Intern(slots, b); got != string(b) || slots[0] != string(name) {
			t.Errorf("%d bytes: got %d, and the slot holds %d", len(b), len(got), len(slots[0]))
		}
	}
}

func TestCachedNamesDoNotAllocate(t *testing.T) {
	slots := make([]string, 8)
	names := [][]byte{[]byte("group 1"), []byte("group 2"), []byte("group 3")}
	allocs := testing.AllocsPerRun(10, func() {
		for _, name := range names {
			Intern(slots, name)
		}
	})
	if allocs != 0 {
		t.Errorf("%v allocations, want none", allocs)
	}
}
