package curve

import (
	"runtime"
	"testing"
)

func TestMeshSecretReturnsItsMemory(t *testing.T) {
	NewMeshSecret("open sesame")
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	if kept := m.HeapSys - m.HeapReleased; kept >= secretMemory<<10 {
		t.Errorf("the heap keeps %d bytes, want less than the %d KiB of the derivation", kept, secretMemory)
	}
}
