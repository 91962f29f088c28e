package goroutine

import "testing"

func TestCurrent(t *testing.T) {
	first := Current()
	other := make(chan ID)
	go func() { other <- Current() }()
	if second, again := <-other, Current(); second == first || again != first {
		t.Errorf("this goroutine is %d and then %d, and another one is %d", first, again, second)
	}
}
