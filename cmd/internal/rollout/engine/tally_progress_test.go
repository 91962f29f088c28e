package engine

import (
	"slices"
	"testing"
	"time"
)

// A turn is stored by name until its device has exactly one key. If that turn kept its name, the device
// could not finish it, and would take a second place in the batch.
func TestATurnInheritedByNameBelongsToTheDevicesKey(t *testing.T) {
	lamp := Device{"lamp", []Selector{{Key: keyOf("lamp")}}}
	e := NewTally(TallyConfig{Wait: time.Minute, Stay: true, Batch: 2, MemberName: memberName})
	e.SetDevices([]Device{lamp})
	e.Resume(epoch, []File{parseGroupFile("fw@2")}, Progress{}, true)
	e.Inherit(Progress{Turns: map[string]Turn{"lamp": {Running: true}}})
	if got, want := e.updating(), []string{lamp.id()}; !slices.Equal(got, want) {
		t.Errorf("the batch contains %q, want %q", got, want)
	}
}
