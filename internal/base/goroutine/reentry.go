package goroutine

import (
	"runtime"
	"sync/atomic"
	"time"
)

// Recording the goroutine of every callback would cost microseconds each time. Instead, a goroutine
// that finds a callback running looks for invoke on its own stack. That shows whether it is inside a
// callback, but not of which Mutex: a callback of one node may call another node. It then waits until
// either the running callback returns, or no callback of the process can return anymore.

// maxCallbackWait limits that wait, since an unrelated callback may be blocked.
const maxCallbackWait = time.Second

// active counts the running callbacks of all mutexes, except those that wait in InCallback.
var active atomic.Int64

// invoke marks a callback on the stack.
//
//go:noinline
func invoke(f func()) { f() }

// invokePC is the program counter of invoke in the stack of a callback.
var invokePC = func() uintptr {
	var pc [1]uintptr
	invoke(func() { runtime.Callers(2, pc[:]) })
	return pc[0]
}()

// callbackDepth returns the number of callbacks on the caller's stack.
func callbackDepth() (depth int64) {
	var pcs [64]uintptr
	for skip := 0; ; skip += len(pcs) {
		n := runtime.Callers(skip, pcs[:])
		for _, pc := range pcs[:n] {
			if pc == invokePC {
				depth++
			}
		}
		if n < len(pcs) {
			return depth
		}
	}
}

// InAnyCallback reports whether the caller is a callback of any Mutex. It never waits.
func InAnyCallback() bool { return callbackDepth() > 0 }

// InCallback reports whether the caller is a callback that must not wait for m: it runs under m, or
// the callback that does is deadlocked or blocked. The caller therefore cannot assume that it holds m.
func (m *Mutex) InCallback() bool {
	running := m.calls.Load()
	if running%2 == 0 {
		return false
	}
	depth := callbackDepth()
	if depth == 0 {
		return false
	}
	active.Add(-depth)
	defer active.Add(depth)
	for start := time.Now(); ; runtime.Gosched() {
		isStuck := active.Load() == 0 || time.Since(start) >= maxCallbackWait
		if m.calls.Load() != running {
			return false
		}
		if isStuck {
			return true
		}
	}
}
