package diallimit

import (
	"testing"
	"testing/synctest"
)

func TestDialLimiterOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stile := &Limiter{free: 1}
		begun := make(chan string, 10)
		enter := func(name string) *Request {
			return stile.Submit(func(*Request) { begun <- name })
		}
		now := enter("first")
		second, third := enter("second"), enter("third")
		byName := map[string]*Request{"fourth": enter("fourth"), "third": third, "fifth": enter("fifth")}
		stile.Prioritize(byName["fourth"])
		stile.Prioritize(third)
		stile.Prioritize(third)
		if !stile.Cancel(second) || stile.Cancel(second) || stile.Cancel(now) {
			t.Error("only a waiting dial may give up, and only once")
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
			stile.Done(now)
			stile.Done(now)
		}
		if stile.free != 1 {
			t.Errorf("%d free in the end", stile.free)
		}
	})
}
