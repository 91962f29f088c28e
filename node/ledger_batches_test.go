package node

import (
	"fmt"
	"strings"
	"testing"
)

// The ledger tracks a limited number of batches exactly, so it must forget those that are acknowledged.
func TestAcknowledgedBatchesDoNotInflateLaterLosses(t *testing.T) {
	const whispers = 5000
	s := losslessScript(t)
	for i := 1; i <= whispers; i++ {
		if err := s.e.Do(s.now, &WhisperTo{Peer: losslessPeer, Content: [][]byte{{}}, Batch: 3}, new(Effects)); err != nil {
			t.Fatal(err)
		}
		if i%1000 == 0 {
			s.outputOf(t, fmt.Sprintf("10ms read out1 | LEADER seq 0 group X-ZYRE-SESSION node ack,%d", i-1))
		}
	}
	if exit := s.outputOf(t, "20ms read in2 | GOODBYE seq 2"); !strings.Contains(exit, "lost 3\n") {
		t.Errorf("with one unacknowledged batch of 3 messages, the session ends with:\n%s", exit)
	}
}
