package backlog

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func TestBuffersWasteLittle(t *testing.T) {
	for n := 1; n < 3<<maxBits; n += 1 + n/37 {
		pool, size := poolFor(n)
		again, _ := poolFor(size)
		if size < n || size > max(n+n/8, 1<<minBits) || again != pool {
			t.Fatalf("%d bytes get a buffer of %d, which returns to the same pool: %v", n, size, again == pool)
		}
	}
}

// GetBuffer would extend such a buffer beyond its memory.
func TestABufferOfAnotherSizeIsNotRecycled(t *testing.T) {
	odd := make([]byte, 2000)
	PutBuffer(odd)
	if got := GetBuffer(len(odd))[:1]; &got[0] == &odd[0] {
		t.Errorf("a buffer of %d bytes came back with %d", len(odd), cap(got))
	}
}
