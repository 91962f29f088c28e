package boxfile

import (
	"fmt"
	"math"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyASearchReadsBeyondAWindow(t *testing.T) {
	for name, c := range map[string]struct {
		search  func(*File, *Sweep, int64) (int64, error)
		step    func(*Tx, *Sweep, int64) (Batch, error)
		expires int64
	}{
		"forget": {(*File).NextToForget, (*Tx).Forget, 950},
		"redate": {(*File).NextToRedate, (*Tx).RedateAll, 10},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBox(t)
			postAt := func(seq, expires int64) int64 {
				check.Must(b.write.Exec("UPDATE sqlite_sequence SET seq = ? WHERE name = 'letters'", seq-1))
				return b.post(fmt.Sprint(seq), "c", 0, expires)
			}
			// The first one begins a window, and the second one ends another.
			wanted := []int64{4097, 4098 + 4095, 1 << 40}
			postAt(1, 2000)
			for _, seq := range wanted {
				b.settle(postAt(seq, c.expires), Ending{State: Done})
				postAt(seq+1, 2000)
			}
			s := &Sweep{Wall: 1000, Misdated: 100, Before: 500, Newest: math.MaxInt64}
			step := func(after int64) Batch {
				return inTx(b, func(tx *Tx) (Batch, error) { return c.step(tx, s, after) })
			}
			expect(t, step(0).Rows, 0)
			var after int64
			for _, seq := range wanted {
				expect(t, check.Must(c.search(b.File, s, after)), seq)
				after = step(seq - 1).Last
				expect(t, after, seq)
			}
			expect(t, check.Must(c.search(b.File, s, 0)), 0)
		})
	}
}
