package goroutine

import (
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// blockedAfter is how long a callback runs before it is reported as blocked. The report comes after
// one to two such periods.
const blockedAfter = time.Second

// Fault is a kind of misbehavior by a callback.
type Fault uint8

// The faults that a Mutex reports.
const (
	Reentered Fault = iota // it needed the mutex that it runs under
	Panicked               // it panicked, or called runtime.Goexit
	Blocked                // it has not returned after blockedAfter
)

// errReentered is the panic with which Lock abandons a callback. Call recovers it.
var errReentered = errors.New("a callback must not lock the mutex that is held while it runs")

// Mutex is a mutex whose holder may run callbacks of the application, with Call. A callback that
// locks the mutex again, panics or blocks is reported. Only a blocked callback leaves the mutex
// locked. Lock costs one more atomic load than sync.Mutex, unless a callback is running.
type Mutex struct {
	sync.Mutex

	// Report is called for each fault. detail is a stack trace, or empty. Report must not block or lock the mutex.
	// Set it before the first Call.
	Report func(fault Fault, detail string)

	calls atomic.Uint64 // incremented before and after each callback, so odd while one runs

	watching atomic.Bool // the watchdog is scheduled, or stopped for good
	watchMu  sync.Mutex
	watchdog *time.Timer // guarded by watchMu
	seen     uint64      // calls when the watchdog was scheduled; guarded by watchMu
	stopped  bool        // guarded by watchMu
}

// Lock locks m. If the caller is a callback that runs under m, Lock would deadlock, so it abandons
// that callback instead: deferred functions run, and Call returns.
func (m *Mutex) Lock() {
	if m.Reentered() {
		panic(errReentered) //nolint:forbidigo // recovered by Call
	}
	m.Mutex.Lock()
}

// Reentered reports whether the caller is a callback for which Lock would deadlock, and passes that
// fault to Report. A function that can return an error calls it before Lock.
func (m *Mutex) Reentered() bool {
	return m.calls.Load()%2 == 1 && m.reportReentry()
}

func (m *Mutex) reportReentry() bool {
	if !m.InCallback() {
		return false
	}
	m.Report(Reentered, string(debug.Stack()))
	return true
}

// Call runs f, and recovers its panics. The caller must hold m.
func (m *Mutex) Call(f func()) {
	active.Add(1)
	m.calls.Add(1)
	if !m.watching.Load() {
		m.watch()
	}
	returned := false
	defer func() {
		m.calls.Add(1)
		active.Add(-1)
		if !returned {
			m.reportPanic(recover())
		}
	}()
	invoke(f)
	returned = true
}

// reportPanic reports why a callback has not returned. value is nil after runtime.Goexit.
func (m *Mutex) reportPanic(value any) {
	if text, ok := value.(string); ok && strings.HasPrefix(text, "invariant: ") {
		panic(text) //nolint:forbidigo // a bug of this module, after which its state is unreliable
	}
	if value == nil {
		value = "runtime.Goexit"
	}
	if err, ok := value.(error); !ok || !errors.Is(err, errReentered) { // Lock has reported that one
		m.Report(Panicked, fmt.Sprintf("%v\n%s", value, debug.Stack()))
	}
}

// watch schedules the watchdog.
func (m *Mutex) watch() {
	m.watchMu.Lock()
	defer m.watchMu.Unlock()
	if m.watching.Swap(true) {
		return
	}
	m.seen = m.calls.Load()
	if m.watchdog == nil {
		m.watchdog = time.AfterFunc(blockedAfter, m.checkBlocked)
	} else {
		m.watchdog.Reset(blockedAfter)
	}
}

// checkBlocked is the watchdog. It is scheduled again only if a callback runs, so that an idle
// process does not wake up.
func (m *Mutex) checkBlocked() {
	m.watchMu.Lock()
	if m.stopped {
		m.watchMu.Unlock()
		return
	}
	seen := m.seen
	m.watching.Store(false) // before the load: a callback that starts later schedules the watchdog itself
	calls := m.calls.Load()
	m.watchMu.Unlock()
	switch {
	case calls%2 == 0:
	case calls == seen:
		m.Report(Blocked, "")
	default:
		m.watch()
	}
}

// StopWatchdog permanently stops the timer that detects blocked callbacks.
func (m *Mutex) StopWatchdog() {
	m.watchMu.Lock()
	defer m.watchMu.Unlock()
	m.stopped = true
	m.watching.Store(true)
	if m.watchdog != nil {
		m.watchdog.Stop()
	}
}
