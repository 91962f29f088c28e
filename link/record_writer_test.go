package link

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/record"
)

// If a payload counted earlier, the writer would end its batch with the last record half sent.
func TestAPayloadCountsWhenItsWholeRecordIsWritten(t *testing.T) {
	sender := record.NewSession(record.AES256GCM, func(string) [32]byte { return [32]byte{} }, false)
	s := sealedRecords{buf: newBody(minBody)}
	want := map[int]int{} // the payload of each record, by the offset of its end
	for _, payload := range []int{5, 300, 1} {
		s.buf = sender.Seal(s.buf, make([]byte, payload))
		want[len(s.buf)] = payload
	}
	for i := range len(s.buf) {
		if got := s.advance(1); got != want[i+1] {
			t.Errorf("byte %d completes %d bytes of payload, want %d", i+1, got, want[i+1])
		}
	}
	if s.buf != nil {
		t.Error("the buffer is kept after its last byte")
	}
}
