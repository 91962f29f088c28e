package engine

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

func TestCreditFollowsTheLink(t *testing.T) {
	for _, c := range []struct {
		name     string
		limits   Limits
		partTime time.Duration
		from, to int64
	}{
		{"100 Mbit/s", Limits{}, 5 * time.Millisecond, 2 << 20, 6 << 20},
		{"no bound on the rate", Limits{}, 0, maxCredit, maxCredit},
		{"1 Mbit/s", Limits{}, 500 * time.Millisecond, 256 << 10, 256 << 10},
		{"set by the application", Limits{Credit: 200_000}, 0, 200_000, 200_000},
	} {
		e := New(Config{Limits: c.limits})
		e.Joined(enginetest.ID("BOB"), "log")
		call, _ := e.Call(Request{Name: "log", Stream: true})
		e.Pull(0, call)
		now := mono.Time(50 * time.Millisecond)
		part := encode("PART", make([]byte, partSize), call.id)
		for range 500 {
			e.Receive(now, enginetest.ID("BOB"), part)
			call.Piece()
			e.Pull(now, call)
			now = now.Add(c.partTime)
		}
		if call.window < c.from || call.window > c.to {
			t.Errorf("%s: the credit is %d, want %d to %d", c.name, call.window, c.from, c.to)
		}
		e.Receive(now, enginetest.ID("BOB"), encode("DONE", nil, call.id))
		if !e.isIdle() {
			t.Errorf("%s: credit is left after the call", c.name)
		}
	}
}
