package clock

import (
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

var queryInterruptTime = windows.NewLazySystemDLL("api-ms-win-core-realtime-l1-1-1.dll").NewProc("QueryInterruptTime")

// hasInterruptTime reports whether the system has QueryInterruptTime. Wine 8 lacks it.
var hasInterruptTime = sync.OnceValue(func() bool { return queryInterruptTime.Find() == nil })

// bootTime is a clock that keeps running while the host is suspended.
func bootTime() time.Duration {
	if !hasInterruptTime() {
		return windows.DurationSinceBoot() // the same time, in whole milliseconds
	}
	var t uint64 // in units of 100 ns

	_, _, _ = queryInterruptTime.Call(uintptr(unsafe.Pointer(&t))) // it cannot fail
	return time.Duration(t) * 100
}
