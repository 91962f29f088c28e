package goroutine

import (
	"runtime"
	"strings"
	"testing"
)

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

func TestRun(t *testing.T) {
	var c Callbacks
	inside := false
	if err := c.Run(func() { inside = c.Inside() }); err != nil || !inside {
		t.Errorf("inside is %v, and the error %v", inside, err)
	}
	for want, f := range map[string]func(){"panicked: oh\ngoroutine": func() { panic("oh") }, "runtime.Goexit": runtime.Goexit} {
		if err := c.Run(f); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestRunForgetsItsGoroutine(t *testing.T) {
	var c Callbacks
	if err := c.Run(func() {}); err != nil {
		t.Fatal(err)
	}
	for id := range c.inside {
		t.Errorf("goroutine %v is still registered", id)
	}
}

func TestCallbacksOnTwoGoroutinesAreIndependent(t *testing.T) {
	var c Callbacks
	defer c.Enter()()
	if err := c.Run(func() {}); err != nil {
		t.Fatal(err)
	}
	if !c.Inside() {
		t.Error("a callback on another goroutine has removed this one")
	}
}
