package node

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func TestFutileResumesLastLongerIfAPartArrives(t *testing.T) {
	cfg := &Config{Expired: 30 * time.Second}
	for hasMoved, want := range map[bool]time.Duration{false: 20 * time.Second, true: 110 * time.Second} {
		var start mono.Time
		b := newMailbox(start, 1, nil)
		b.ledger.sent = 1
		b.ledger.futile.hasMoved = hasMoved
		for elapsed := time.Duration(0); elapsed <= want; elapsed += time.Second {
			b.countResume(start.Add(elapsed), b, cfg)
			if got := b.ledger.futile.exhausted; got != (elapsed == want) {
				t.Fatalf("a part has arrived: %t; exhausted after %v: %t, want that after %v", hasMoved, elapsed, got, want)
			}
		}
	}
}
