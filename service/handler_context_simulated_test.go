package service

import (
	"cmp"
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A handlerContext must behave like a standard context, whenever it is first waited for.
func TestHandlerContextMatchesTheStandardOne(t *testing.T) {
	// The steps are w: wait for it, e: read its error, c: cancel it, and d: let the deadline pass.
	for _, steps := range []string{"", "w", "c", "d", "wc", "cw", "wd", "dw", "cd", "dc", "wcd", "wdc", "cwd", "dwc", "edc", "dec", "ced"} {
		for _, hasDeadline := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s,%v", steps, hasDeadline), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { compareContexts(t, steps, hasDeadline) })
			})
		}
	}
}

func compareContexts(t *testing.T, steps string, hasDeadline bool) {
	t.Helper()
	got := new(handlerContext)
	defer got.end(context.Canceled)
	want, cancel := context.WithCancel(context.Background())
	defer cancel()
	if hasDeadline {
		got.deadline = time.Now().Add(time.Second)
		var stop context.CancelFunc
		want, stop = context.WithDeadline(want, got.deadline)
		defer stop()
	}
	var child context.Context
	derive := func() {
		var stop context.CancelFunc
		child, stop = context.WithCancel(got)
		t.Cleanup(stop)
	}
	for _, step := range steps {
		switch step {
		case 'w':
			derive()
		case 'e':
			_ = got.Err()
		case 'c':
			got.end(cmp.Or(want.Err(), context.Canceled)) // as execution.end does after the deadline
			cancel()
		case 'd':
			synctest.Sleep(time.Second)
		}
	}
	if got.Err() != want.Err() {
		t.Errorf("Err is %v, want %v", got.Err(), want.Err())
	}
	if child == nil {
		derive()
	}
	if child.Err() != want.Err() {
		t.Errorf("Err of a derived context is %v, want %v", child.Err(), want.Err())
	}
	if cause := context.Cause(got); cause != want.Err() {
		t.Errorf("Cause is %v, want %v", cause, want.Err())
	}
	isDone := false
	select {
	case <-got.Done():
		isDone = true
	default:
	}
	if isDone != (want.Err() != nil) {
		t.Errorf("Done is closed: %v, although the error is %v", isDone, want.Err())
	}
	if _, ok := got.Deadline(); ok != hasDeadline {
		t.Errorf("Deadline reports %v, want %v", ok, hasDeadline)
	}
	if RequestOf(child) != &got.request {
		t.Error("a derived context has lost the request")
	}
}

// A caller's timeout can end the context before its deadline.
func TestHandlerContextPassesOnAnEarlyTimeout(t *testing.T) {
	for _, isDerivedFirst := range []bool{false, true} {
		ctx := &handlerContext{deadline: time.Now().Add(time.Hour)}
		if !isDerivedFirst {
			ctx.end(context.DeadlineExceeded)
		}
		child, stop := context.WithCancel(ctx)
		ctx.end(context.DeadlineExceeded)
		ctx.end(context.Canceled)
		for what, err := range map[string]error{"Err": ctx.Err(), "Cause": context.Cause(ctx), "Err of a child": child.Err()} {
			if err != context.DeadlineExceeded {
				t.Errorf("derived first: %v: %s is %v, want DeadlineExceeded", isDerivedFirst, what, err)
			}
		}
		stop()
	}
}

// A handler can return just before its deadline, and the Mesh can end its context just after. A goroutine
// that has seen the timeout in between must not see another error later.
func TestHandlerContextKeepsItsFirstError(t *testing.T) {
	ctx := &handlerContext{deadline: time.Now().Add(-time.Second)}
	check.Equal(t, "the error after the deadline", ctx.Err(), context.DeadlineExceeded)
	ctx.end(context.Canceled)
	check.Equal(t, "the error after the end", ctx.Err(), context.DeadlineExceeded)
}
