package clock

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

func TestClockRunsAtRealSpeed(t *testing.T) {
	const resolution = 20 * time.Millisecond // of the coarsest system clock
	outerStart := time.Now()
	start := SinceBoot()
	<-time.After(3 * resolution)
	passed := SinceBoot() - start
	if limit := time.Since(outerStart) + resolution; passed < 2*resolution || passed > limit {
		t.Errorf("%v have passed, want %v to %v", passed, 2*resolution, limit)
	}
}

func TestClockFollowsVirtualTime(t *testing.T) {
	defer virtual.Begin()()
	synctest.Test(t, func(t *testing.T) {
		start := MonoSinceBoot()
		<-time.After(time.Hour)
		if passed := MonoSinceBoot().Sub(start); passed != time.Hour {
			t.Errorf("%v have passed, want 1h", passed)
		}
	})
}
