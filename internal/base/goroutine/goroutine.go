// Package goroutine identifies goroutines. A Close method that waits for handlers uses it to detect
// that it was called from a handler, in which case waiting would deadlock. Mutex does the same for
// callbacks that run under a lock, and KeyedMutex lets goroutines take turns by name.
package goroutine

import (
	"bytes"
	"runtime"
	"strconv"
)

// An ID identifies one goroutine, and is never reused.
type ID uint64

// Current returns the ID of the calling goroutine. It takes a few microseconds.
func Current() ID {
	var buf [32]byte
	trace := buf[:runtime.Stack(buf[:], false)] // "goroutine 17 [running]:"
	digits, _, _ := bytes.Cut(bytes.TrimPrefix(trace, []byte("goroutine ")), []byte(" "))
	id, err := strconv.ParseUint(string(digits), 10, 64)
	if err != nil {
		panic("invariant: a stack trace begins with the number of its goroutine: " + string(trace))
	}
	return ID(id)
}
