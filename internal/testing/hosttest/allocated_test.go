package hosttest

import "testing"

var kept []byte

func TestAllocated(t *testing.T) {
	calls := 0
	n := Allocated(1<<20, func() { kept = make([]byte, 100_000); calls++ })
	if n < 100_000 || n > 1<<20 || calls != 1 {
		t.Errorf("%d bytes in %d calls, want 100 000 and a few in one", n, calls)
	}
	calls = 0
	if n := Allocated(10, func() { kept = make([]byte, 100_000); calls++ }); n < 100_000 || calls != tries {
		t.Errorf("%d bytes in %d calls, want %d tries", n, calls, tries)
	}
}
