package roster

import (
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestFetchesAreLimited(t *testing.T) {
	var b fetchBudget
	now := time.Now()
	take := func(key, host int) func() {
		return b.take(now, curve.Key{byte(key), byte(key >> 8)}, netip.AddrFrom4([4]byte{10, 0, 0, byte(host)}))
	}
	try := func(key, host int) int {
		release := take(key, host)
		if release == nil {
			return 0
		}
		release()
		return 1
	}
	for name, c := range map[string]struct {
		second func(i int) int
		want   int // in ten minutes
	}{
		"one node":                {func(int) int { return try(1, 1) }, 7},
		"new keys at one address": {func(i int) int { return try(i, 1) }, 8 + 9},
		"new keys everywhere":     {func(i int) int { return try(i, i) }, 32 + 59},
		"another mesh":            {func(i int) int { return try(i%20, i%20) }, 20 + 8 + 9},
	} {
		b = fetchBudget{}
		got := 0
		for i := range 600 {
			got += c.second(i)
			now = now.Add(time.Second)
		}
		check.Equal(t, name, got, c.want)
		check.Equal(t, name+", and then a gateway", try(1, 200), 1)
	}
	b = fetchBudget{}
	for host := range maxStrangers + 1 {
		check.Equal(t, "a concurrent attempt", take(1, host) != nil, host < maxStrangers)
		check.Equal(t, "another at the same address", try(2, host), 0)
	}
}
