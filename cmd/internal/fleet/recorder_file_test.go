package fleet

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
)

// A device that keeps reconnecting must neither wear out the recorder's flash nor delay other devices' rows.
func TestRecorderLimitsTheWritesOfEachMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &Recorder{members: map[curve.Key]*member{}, unsaved: map[curve.Key]bool{}}
		flapping := curve.Key{1}
		countWrites := func(key curve.Key, changes int) (writes int) {
			r.memberOf(key)
			for range changes {
				r.markUnsaved(key)
				_, written := r.takeUnsaved(false)
				writes += len(written)
			}
			return writes
		}
		if got := countWrites(flapping, 100); got != paceBurst {
			t.Errorf("a burst of changes causes %d writes, want %d", got, paceBurst)
		}
		if got := countWrites(curve.Key{2}, 1); got != 1 {
			t.Errorf("a change of another member causes %d writes, want 1", got)
		}
		if _, written := r.takeUnsaved(true); len(written) != 1 || written[0] != flapping {
			t.Errorf("the checkpoint writes %v, want the delayed change", written)
		}
		<-time.After(writeInterval)
		if got := countWrites(flapping, 100); got != 1 {
			t.Errorf("after one interval, changes cause %d writes, want 1", got)
		}
	})
}
