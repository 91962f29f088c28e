package node

import (
	"fmt"
	"strings"
	"testing"
)

func TestHintsAreDialed64AtATime(t *testing.T) {
	s := newScript()
	output := s.outputOf(t, "start")
	for i := 1; i <= 100; i++ {
		output += s.outputOf(t, fmt.Sprintf("1s found %02X000000 by gossip tcp://10.0.1.%d:5000", i, i))
	}
	output += s.outputOf(t, "run 2s")
	if dials := strings.Count(output, "dial out"); dials != 64 {
		t.Fatalf("100 hints cause %d concurrent dials, want 64", dials)
	}

	output = ""
	for i := 1; i <= 64; i++ {
		output += s.outputOf(t, fmt.Sprintf(`2s lost out%d "timeout"`, 2*i-1))
	}
	output += s.outputOf(t, "run 2.06s")
	if dials := strings.Count(output, "dial out"); dials != 36 {
		t.Fatalf("%d of the 36 waiting hints are dialed when the first dials have failed", dials)
	}
	if retries := strings.Count(s.outputOf(t, "run 3s"), "dial out"); retries != 28 {
		t.Errorf("%d failed dials are retried within a second, want the 28 that fit", retries)
	}
}
