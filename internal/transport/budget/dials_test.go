package budget

import (
	"testing"
	"testing/synctest"
)

func TestDialLimiterOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limiter := &Dials{free: 1}
		begun := make(chan string, 10)
		enter := func(name string) *DialRequest {
			return limiter.Submit(func(*DialRequest) { begun <- name })
		}
		now := enter("first")
		second, third := enter("second"), enter("third")
		byName := map[string]*DialRequest{"fourth": enter("fourth"), "third": third, "fifth": enter("fifth")}
		limiter.Prioritize(byName["fourth"])
		limiter.Prioritize(third)
		limiter.Prioritize(third)
		if !limiter.Cancel(second) {
			t.Error("a waiting dial cannot be canceled")
		}
		if limiter.Cancel(second) {
			t.Error("a dial was canceled twice")
		}
		if limiter.Cancel(now) {
			t.Error("a running dial was canceled")
		}
		for _, want := range []string{"first", "fourth", "third", "fifth"} {
			synctest.Wait()
			select {
			case got := <-begun:
				if got != want {
					t.Errorf("%s, want %s", got, want)
				}
			default:
				t.Fatalf("no dial may start, want %s", want)
			}
			if len(begun) > 0 {
				t.Errorf("%s at the same time", <-begun)
			}
			if want != "first" {
				now = byName[want]
			}
			limiter.Done(now)
			limiter.Done(now)
		}
		if limiter.free != 1 {
			t.Errorf("%d free in the end", limiter.free)
		}
	})
}
