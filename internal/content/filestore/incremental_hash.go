package filestore

import (
	"context"
	"io"
	"sync"
)

// minParallelHash is how many bytes must have arrived before a goroutine computes digests.
// Fewer are not worth a goroutine.
const minParallelHash = 1 << 20

// incrementalHash hashes a file during its download, up to the first gap. Bytes that arrive in
// order are hashed as they are written. Once a gap is filled, a goroutine reads back the data,
// which is normally still in the page cache.
type incrementalHash struct {
	sha1           bool // compute SHA-1 too
	singleThreaded bool // write with one goroutine
	ctx            context.Context
	stop           context.CancelFunc // stops the goroutine
	work           sync.WaitGroup

	mu         sync.Mutex
	sum        *digester // guarded by mu; used only by the goroutine while it runs
	running    bool      // guarded by mu
	upTo       int64     // guarded by mu; the end of the bytes that are hashed or being hashed
	contiguous int64     // guarded by mu; number of bytes before the first gap
	changed    bool      // guarded by mu; bytes below upTo were overwritten
}

func newIncrementalHash(wantSHA1 bool) *incrementalHash {
	f := &incrementalHash{sha1: wantSHA1, sum: newDigester(wantSHA1)}
	f.ctx, f.stop = context.WithCancel(context.Background())
	return f
}

// write calls write, which writes b at off. If b directly follows the hashed bytes, it is hashed
// concurrently.
func (f *incrementalHash) write(b []byte, off int64, write func() (int, error)) (int, error) {
	f.mu.Lock()
	f.changed = f.changed || off < f.upTo // all bytes have to be read again in the end
	next := off == f.upTo && !f.running && !f.changed
	if next {
		f.upTo += int64(len(b))
	}
	f.mu.Unlock()
	if !next {
		return write()
	}
	if off < minParallelHash || f.singleThreaded {
		f.sum.write(b)
	} else {
		f.work.Go(func() { f.sum.write(b) })
		defer f.work.Wait()
	}
	n, err := write()
	if n < len(b) {
		f.mu.Lock()
		f.changed = true
		f.mu.Unlock()
	}
	return n, err
}

// wrote starts the goroutine if enough unhashed bytes have arrived. contiguous is the number of bytes
// before the first gap.
func (f *incrementalHash) wrote(file io.ReaderAt, contiguous int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.contiguous = contiguous
	if !f.running && !f.changed && contiguous-f.upTo >= minParallelHash {
		f.running = true
		f.upTo = contiguous
		f.work.Go(func() { f.read(file) })
	}
}

// read is the goroutine. It continues while enough new bytes have arrived.
func (f *incrementalHash) read(file io.ReaderAt) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for {
		upTo := f.upTo
		f.mu.Unlock()
		err := f.sum.read(f.ctx, file, upTo)
		f.mu.Lock()
		if err != nil || f.changed || f.contiguous-upTo < minParallelHash {
			f.running = false
			return
		}
		f.upTo = f.contiguous
	}
}

// halt stops the goroutine.
func (f *incrementalHash) halt() {
	f.stop()
	f.work.Wait()
}

// digests returns the digester with the first bytes of the file. The caller adds the
// rest. Call it after halt.
func (f *incrementalHash) digests(size int64) *digester {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.changed || f.sum.size > size {
		return newDigester(f.sha1)
	}
	return f.sum
}
