package execute

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/clock/bootclock"
)

// The job of a lease has two watchers: zyre and a guard. Each ends the job in time, even if the
// other is frozen or dead.
const (
	// askBefore and killBefore are the times before Command.Until for SIGTERM and SIGKILL.
	askBefore  = 900 * time.Millisecond
	killBefore = 400 * time.Millisecond
	// renewEvery is how often the guard learns Command.Until.
	renewEvery = 200 * time.Millisecond
	// lookEvery is how often the guard reads the clock. Timers stand still while a computer sleeps.
	lookEvery = 50 * time.Millisecond
)

// guardName is the first word of a guard's command line. It has no "zyre" in it, so that the
// guard survives "pkill zyre".
const guardName = "job-guard"

// renew keeps telling the guard of a tree the result of until, unless that is nil.
func renew(t *tree, until func() time.Duration) (stop func()) {
	if until == nil {
		return func() {}
	}
	done := make(chan struct{})
	go func() {
		tick := time.NewTicker(renewEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				t.extend(until())
			case <-done:
				return
			}
		}
	}()
	return func() { close(done) }
}

// deadline is what a guard knows of Command.Until. Both times are of the boot clock.
type deadline struct {
	until time.Duration // zero for none
	heard time.Duration // when zyre has last told it
}

func newDeadline(until time.Duration) deadline {
	return deadline{until: until, heard: bootclock.Now()}
}

// mustKill reports whether it is time for SIGKILL.
func (d deadline) mustKill() bool {
	return d.until != 0 && d.until-bootclock.Now() < killBefore
}

// mustAsk reports whether it is time for SIGTERM, and zyre is not there to send it.
func (d deadline) mustAsk() bool {
	now := bootclock.Now()
	frozen := now-d.heard > 2*renewEvery
	return d.until != 0 && d.until-now < askBefore && frozen
}
