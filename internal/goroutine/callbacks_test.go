package goroutine

import "testing"

func TestCallbacks(t *testing.T) {
	var c Callbacks
	leave := c.Enter()
	c.Enter()() // A nested callback does not end the outer one.
	other := make(chan bool)
	go func() { other <- c.Inside() }()
	if <-other || !c.Inside() {
		t.Error("want only this goroutine inside")
	}
	leave()
	if c.Inside() {
		t.Error("the goroutine is inside after it has left")
	}
}
