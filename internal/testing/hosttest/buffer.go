package hosttest

import (
	"strings"
	"sync"
)

// A Buffer collects text, such as a log, that is written and read concurrently.
type Buffer struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write appends p.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// String returns everything that has been written.
func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// A StalledBuffer is like a terminal that accepts nothing until it is resumed.
type StalledBuffer struct {
	Buffer
	resumed chan struct{}
}

// NewStalledBuffer returns a buffer whose writes block until Resume is called.
func NewStalledBuffer() *StalledBuffer { return &StalledBuffer{resumed: make(chan struct{})} }

// Write waits for Resume, and appends p.
func (b *StalledBuffer) Write(p []byte) (int, error) {
	<-b.resumed
	return b.Buffer.Write(p)
}

// Resume unblocks all writes. It must be called only once.
func (b *StalledBuffer) Resume() { close(b.resumed) }
