package leaves

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func TestWindowOfAnAnnouncedNumber(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"32": 0, "33": 264 * time.Millisecond, "1000": 8 * time.Second, "65535": 10 * time.Second,
		"": 0, "-1": 0, "many": 0, "99999999999999999999": 0,
	} {
		if got := Window(ParseCount(text)); got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}

func TestHowLongLeavesAreExpected(t *testing.T) {
	type update struct{ ms, announced, connected int }
	at := func(ms int) mono.Time { return mono.Time(time.Duration(ms) * time.Millisecond) }
	for name, c := range map[string]struct {
		updates []update
		endMs   int // 0 if none are expected after the last update
	}{
		"no leaves":                       {[]update{{10, 0, 0}}, 0},
		"all of a few":                    {[]update{{10, 3, 0}, {20, 0, 3}}, 0},
		"one of a few is missing":         {[]update{{10, 3, 0}, {20, 0, 2}}, 2520},
		"few of many are in range":        {[]update{{10, 1000, 0}, {20, 0, 2}}, 8010},
		"progress extends the wait":       {[]update{{0, 1000, 0}, {7900, 0, 700}}, 10_400},
		"a reconnection is not progress":  {[]update{{0, 3, 2}, {1000, 3, 1}, {2000, 3, 2}}, 2500},
		"the estimate was too low":        {[]update{{0, 800, 0}, {4000, 0, 801}}, 4500},
		"the network came up late":        {[]update{{0, 0, 0}, {90_000, 1000, 0}}, 98_000},
		"peers cannot extend it for ever": {[]update{{0, 1000, 0}, {59_000, 0, 500}}, 60_000},
	} {
		var a Arrivals
		last := 0
		for _, u := range c.updates {
			a.Update(at(u.ms), u.announced, u.connected)
			last = u.ms
		}
		if c.endMs > 0 && a.Expected(at(c.endMs-1)) == 0 {
			t.Errorf("%s: the wait ends before %d ms", name, c.endMs)
		}
		if got := a.Expected(at(max(last, c.endMs))); got != 0 {
			t.Errorf("%s: %d leaves are still expected", name, got)
		}
	}
}
