package logwrite

import (
	"sort"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// maxUnsent limits the bytes of the lines that have not reached the hosts of the collectors.
	maxUnsent = zrelog.DefaultBytes
	// maxUnconfirmed limits the bytes of all held lines. It covers a collector's queue and socket.
	maxUnconfirmed = hooks.MaxHeldLog - maxUnsent
)

// A buffer accounts for the lines that the reporter holds until they are delivered. It is safe for concurrent use.
type buffer struct {
	needsPoll chan struct{} // signaled when it is no longer empty, and when it is full
	released  chan struct{} // signaled when it may have room again

	mu        sync.Mutex
	lines     []heldLine
	last      uint64 // the sequence number of the last line
	end       int64  // the bytes of all lines so far
	limit     int64  // the end at which it is full
	delivered int    // the number of released lines
}

type heldLine struct {
	seq    uint64
	offset int64 // the bytes of all lines before it
}

func newBuffer() *buffer {
	return &buffer{needsPoll: make(chan struct{}, 1), released: make(chan struct{}, 1), limit: maxUnsent}
}

func (b *buffer) add(seq uint64, bytes int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lines = append(b.lines, heldLine{seq, b.end})
	b.last = seq
	b.end += int64(bytes)
	if len(b.lines) == 1 || b.end >= b.limit {
		clock.Wake(b.needsPoll)
	}
}

func (b *buffer) state() (last uint64, isFull bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.last, b.end >= b.limit
}

// release removes the lines up to delivered, and makes room for those up to arrived. seen is the last line
// that the poll has taken into account.
func (b *buffer) release(delivered, arrived, seen uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	count, unconfirmed := b.after(delivered)
	b.lines = b.lines[count:]
	b.delivered += count
	_, unsent := b.after(arrived)
	b.limit = min(unsent+maxUnsent, unconfirmed+maxUnconfirmed)
	clock.Wake(b.released)
	if delivered >= seen && len(b.lines) > 0 { // They came during the poll, so add has not signaled them.
		clock.Wake(b.needsPoll)
	}
}

// after finds the first held line after a sequence number. The caller must hold mu.
func (b *buffer) after(seq uint64) (index int, offset int64) {
	index = sort.Search(len(b.lines), func(i int) bool { return b.lines[i].seq > seq })
	if index == len(b.lines) {
		return index, b.end
	}
	return index, b.lines[index].offset
}
