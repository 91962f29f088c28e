package engine

import (
	"testing"
	"time"
)

// wakes returns a bridge that has just woken from a freeze, and found two imports. The other bridge handles
// the first of them.
func wakes(t *testing.T, otherStarted int64) *harness {
	h := started(t)
	h.Running(h.now)
	h.Entered("OTHER", "key", "other", Profile{Started: otherStarted, Import: []string{"t/s"}}.Header())
	h.state("OTHER", "!zyre/bridges/other=online")
	h.runFor(time.Minute)
	h.broker("t/s=1", "t/a=1")
	h.wantImports()
	return h
}

func (h *harness) runFor(d time.Duration) {
	h.Running(h.now.Add(d))
	h.pass(d)
}

func TestAFrozenBridgeDoesNotRepeatTheImportsOfAnother(t *testing.T) {
	for name, c := range map[string]struct {
		otherStarted int64
		dropped      string
	}{"standby": {11, "2"}, "senior": {9, "1"}} {
		t.Run(name, func(t *testing.T) {
			h := wakes(t, c.otherStarted)
			h.Exited("OTHER", "other")
			h.broker("t/s=2")
			h.runFor(wakeTime)
			h.wantImports("t/a=1")
			h.wantDrops("import " + c.dropped + " t/s: " + reasonTakenOver)
			h.broker("t/s=3")
			h.wantImports("t/s=3")
		})
	}
}

func TestAFreezeWithoutATakeoverLosesNoImport(t *testing.T) {
	h := wakes(t, 11)
	h.runFor(wakeTime)
	h.wantImports("t/s=1", "t/a=1")
	h.wantDrops()
}
