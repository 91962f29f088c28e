package clitest

import (
	"bytes"
	"strings"
	"sync"
	"time"
)

// Output collects what is written and lets readers wait for it.
type Output struct {
	mu    sync.Mutex
	buf   bytes.Buffer  // guarded by mu
	wrote chan struct{} // guarded by mu; closed and replaced by every write
}

// NewOutput returns an empty output.
func NewOutput() *Output { return &Output{wrote: make(chan struct{})} }

// Write appends b and wakes the callers of Await.
func (o *Output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	close(o.wrote)
	o.wrote = make(chan struct{})
	return o.buf.Write(b)
}

func (o *Output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.String()
}

// Await waits for s, and reports whether it was written.
func (o *Output) Await(s string) bool {
	late := time.After(Timeout)
	for {
		o.mu.Lock()
		found, wrote := strings.Contains(o.buf.String(), s), o.wrote
		o.mu.Unlock()
		if found {
			return true
		}
		select {
		case <-wrote:
		case <-late:
			return false
		}
	}
}
