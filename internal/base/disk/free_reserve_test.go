package disk

import (
	"os"
	"testing"
)

func TestTheDefaultReserveScalesToTheDisk(t *testing.T) {
	for total, want := range map[int64]int64{64e6: 3.2e6, 2000<<20 - 20: 100<<20 - 1, 2000 << 20: 100 << 20, 1 << 40: 100 << 20} {
		if got := reserveFor(total); got != want {
			t.Errorf("a disk of %d bytes has a reserve of %d, want %d", total, got, want)
		}
	}
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if free, total, ok := space(root); ok && (total < free || DefaultReserve(root) != reserveFor(total)) {
		t.Errorf("%d of %d bytes are free, and the reserve is %d", free, total, DefaultReserve(root))
	}
	root.Close()
	if got := DefaultReserve(root); got != 100<<20 {
		t.Errorf("a disk of unknown size has a reserve of %d", got)
	}
}
