package zyretest

import "testing"

func TestOnlyOtherTestsTurnOffTheSocketWatch(t *testing.T) {
	for _, tt := range []struct {
		state, frames string
		want          bool
	}{
		{"chan receive", "testing.(*T).Parallel(0x1)", false},
		{"runnable", "testing.(*T).Parallel(0x1)", true},
		{"runnable", "testing.(*T).Run(0x1)", false},
		{"runnable", "os.(*file).close(0x1)\ncreated by runtime.createfing in goroutine 1", false},
		{"chan receive", "example.TestOther(0x1)\ncreated by testing.(*T).Run in goroutine 1", true},
	} {
		g := goroutine{state: tt.state, stack: "goroutine 2 [" + tt.state + "]:\n" + tt.frames}
		if got := g.mayOpenSockets(); got != tt.want {
			t.Errorf("%s: %v, want %v", g.stack, got, tt.want)
		}
	}
}
