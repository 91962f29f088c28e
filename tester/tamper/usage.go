package tamper

import (
	"context"
	"os"
	"runtime"
	"time"

	"github.com/zyremesh/go-zyre/tester/internal/poll"
)

// Usage is the resource usage of a process.
type Usage struct {
	Goroutines int   `json:"goroutines"`
	Files      int   `json:"files"` // open files; 0 if the system does not report them
	Heap       int64 `json:"heap_bytes"`
}

const (
	leakTimeout = 10 * time.Second // how long the last goroutines may take to end
	leakHeap    = 8 << 20          // heap that pools and the runtime may keep
)

// usage returns what this process uses now.
func usage() Usage {
	runtime.GC()
	runtime.GC() // a second run frees what pools kept during the first
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	files, _ := os.ReadDir("/proc/self/fd") // nil on other systems
	return Usage{Goroutines: runtime.NumGoroutine(), Files: len(files), Heap: int64(m.HeapAlloc)}
}

// since returns how much more than before this process uses, once the difference no
// longer shrinks.
func (before Usage) since(ctx context.Context) (more Usage) {
	_ = poll.Within(ctx, leakTimeout, 50*time.Millisecond, func() bool { // the caller reports what remains
		u := usage()
		more = Usage{u.Goroutines - before.Goroutines, u.Files - before.Files, u.Heap - before.Heap}
		return !more.leak()
	})
	return more
}

// leak reports whether the difference is too large.
func (u Usage) leak() bool { return u.Goroutines > 0 || u.Files > 0 || u.Heap > leakHeap }
