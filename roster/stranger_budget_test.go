package roster

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func TestStrangersAtManyAddressesShareOneRate(t *testing.T) {
	const duration = 100 * time.Second
	for _, size := range []int{1, minPresentedSize, maxPresentedSize} {
		var budget strangerBudget
		from := netip.MustParseAddr("10.0.0.0")
		counted := 0
		for at := time.Millisecond; at < duration; at += 50 * time.Millisecond {
			from = from.Next()
			if release, err := budget.take(mono.Time(at), from, size); err == nil {
				release()
				counted += max(size, minPresentedSize)
			}
		}
		const steady = int(duration/time.Second) * strangerRate
		if limit := steady + 4*strangerRate + max(size, minPresentedSize); counted < steady || counted > limit {
			t.Errorf("rosters of %d bytes: counted %d bytes, want %d to %d", size, counted, steady, limit)
		}
	}
}

func TestANetworkPresentsOneRosterAtATime(t *testing.T) {
	var budget strangerBudget
	release, err := budget.take(1, netip.MustParseAddr("fd00::1"), 1)
	if err != nil {
		t.Fatal(err)
	}
	neighbor := netip.MustParseAddr("fd00::2")
	if _, err := budget.take(2, neighbor, 1); !errors.Is(err, errTooMany) {
		t.Errorf("during a transfer: got %v, want %v", err, errTooMany)
	}
	release()
	if _, err := budget.take(3, neighbor, 1); err != nil {
		t.Errorf("after it: %v", err)
	}
}
