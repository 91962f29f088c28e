package preset

import (
	"testing"
	"time"
)

func TestSet(t *testing.T) {
	ints := []int{-1, 0, 1}
	for i, want := range []int{7, 7, 1} {
		if Set(&ints[i], 7); ints[i] != want {
			t.Errorf("case %d is %d, want %d", i, ints[i], want)
		}
	}
	name, wait := "", -time.Second
	Set(&name, "alice")
	Set(&wait, time.Minute)
	if name != "alice" || wait != time.Minute {
		t.Errorf("set to %q and %s", name, wait)
	}
}
