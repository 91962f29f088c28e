package rollout

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
)

func TestSnapshotKeepsFailuresAndTheLatestChanges(t *testing.T) {
	var s Snapshot
	for i := range MaxSnapshotFiles + 2 {
		s.Files = append(s.Files, engine.Item{Name: fmt.Sprintf("%02d", i), Time: int64(i), State: engine.OK})
	}
	s.Files[0].State = engine.Failed
	s.Files[0].Reason = strings.Repeat("x", engine.MaxReason)
	s.Fit()
	if len(s.Files) != MaxSnapshotFiles || s.Omitted != 2 {
		t.Fatalf("%d files are kept, and %d omitted", len(s.Files), s.Omitted)
	}
	if got := s.Files[0].Name + " " + s.Files[1].Name; got != "00 03" {
		t.Errorf("the first files are %s", got)
	}
	if got := len(s.Files[0].Reason); got != maxSnapshotReason {
		t.Errorf("the reason has %d bytes", got)
	}
}

// A recorder must accept whatever a receiver sends, and store it unchanged.
func TestSnapshotFitsItsLimit(t *testing.T) {
	for length := 200; length < 300; length++ {
		var s Snapshot
		for range MaxSnapshotFiles {
			s.Files = append(s.Files, engine.Item{Name: strings.Repeat("x", length), Seen: "A:1", Stamp: "A:1"})
		}
		sent := string(s.Fit())
		if len(sent) > MaxSnapshot {
			t.Fatalf("names of %d bytes give %d bytes", length, len(sent))
		}
		if s.IsTooOld() {
			t.Fatalf("with names of %d bytes, the receiver counts as too old", length)
		}
		if stored := string(s.Fit()); stored != sent {
			t.Fatalf("names of %d bytes give %d bytes, and then %d", length, len(sent), len(stored))
		}
	}
}
