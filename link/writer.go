package link

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// directWriteIdle is how long a connection has to have written nothing before the caller of
	// Flush writes itself. Within that time more is likely to come, and the writer goroutine can
	// batch it.
	directWriteIdle = 10 * time.Microsecond
	// directWriteMsgs is the number of queued messages at which the caller of Flush writes even if
	// the connection was not idle.
	directWriteMsgs = 256
)

// writer is the state that a Conn needs only while Conn.writing is set.
type writer struct {
	raw      rawWriter
	batch    []segment     // being written; with boxes, the sealed frames
	next     int           // batch[:next] is written
	unsealed frameWalker   // with boxes: taken from the queue and not yet sealed
	sealed   sealedRecords // with records: the beginning of batch, encrypted
	vector   net.Buffers
	written  atomic.Int64 // bytes written
}

var writers = sync.Pool{New: func() any { return new(writer) }}

// startWriting makes the caller the writer. There must be no other. The caller must hold
// mu.
func (c *Conn) startWriting() {
	c.writing.Store(true)
	c.w = writers.Get().(*writer)
	c.w.raw.nc, c.w.raw.raw = c.nc, c.raw
}

// free returns w, which has nothing left to write, to the pool.
func (w *writer) free() {
	w.unsealed.restart(w.unsealed.segs[:0])
	w.raw = rawWriter{ready: w.raw.ready}
	w.batch, w.next, w.vector = w.batch[:0], 0, w.vector[:0]
	w.written.Store(0)
	if cap(w.batch) > maxVector {
		w.batch = nil
	}
	if cap(w.unsealed.segs) > maxVector {
		w.unsealed.segs = nil
	}
	writers.Put(w)
}

// Flush starts writing the queued messages. It does not wait for the peer. The caller must hold no
// lock that Handler.Wrote acquires.
//
// Flush itself writes as much as the kernel accepts without blocking, if the connection was idle or
// many messages are queued. A goroutine writes everything else, until nothing is queued.
func (c *Conn) Flush() {
	if c.writing.Load() {
		return // the writer will see what was queued before this
	}
	start, direct := c.beginWriting()
	if !start || direct && c.writeDirect() && c.stopWriting() {
		return
	}
	go c.write()
}

// beginWriting makes the caller the writer if there is something to write and no other writer. If
// direct is true, the caller has also taken the queue and should write immediately.
func (c *Conn) beginWriting() (start, direct bool) {
	c.queueMu.Lock()
	defer c.queueMu.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.writing.Load() || len(c.out.segs) == 0 || c.handler == nil || c.state.Load() > stateDraining {
		return false, false
	}
	many := canVector && c.boxes == nil && c.out.msgs >= directWriteMsgs
	direct = c.raw != nil && (many || len(c.out.segs) == 1 && time.Since(c.wroteAt) >= directWriteIdle)
	c.startWriting()
	if direct {
		c.takeQueued()
	}
	return true, direct
}

// takeQueued moves the queue to the writer. Only the writer calls it, with queueMu held.
func (c *Conn) takeQueued() {
	c.takenMsgs.Add(int64(c.out.msgs))
	c.takenBytes.Add(int64(c.out.bytes))
	if c.boxes != nil {
		c.w.unsealed.restart(c.out.take(c.w.unsealed.segs))
		return
	}
	c.w.batch, c.w.next = c.out.take(c.w.batch), 0
}

// unwritten is the rest of the batch.
func (c *Conn) unwritten() []segment { return c.w.batch[c.w.next:] }

// hasMore reports whether the writer has something left to write.
func (c *Conn) hasMore() bool { return len(c.unwritten()) > 0 || c.sealSome() }

// writeDirect writes as much as the kernel accepts without blocking, and reports whether that was everything.
func (c *Conn) writeDirect() bool {
	if !c.hasMore() {
		return true
	}
	var n int
	var err error
	switch {
	case c.records != nil:
		err = c.tryRecords()
	case len(c.w.batch) > 1 && canVector:
		n, err = c.w.raw.tryVector(c.vector())
	default:
		n, err = c.w.raw.try(c.w.batch[0].buf)
	}
	if err != nil {
		c.writeFailed(err)
		return true
	}
	if n > 0 {
		c.advance(n)
	}
	return !c.hasMore()
}

// stopWriting ends the writer's work. It reports false, and has done nothing, if more has
// been queued.
func (c *Conn) stopWriting() bool {
	c.queueMu.Lock()
	defer c.queueMu.Unlock()
	if len(c.out.segs) > 0 {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state.Load() == stateDraining {
		// Nothing can be queued, so this is the end of the stream.
		c.mu.Unlock()
		c.queueMu.Unlock()
		c.endStream()
		c.queueMu.Lock()
		c.mu.Lock()
	}
	c.out.endCoalescing()
	c.w.free()
	c.w = nil
	c.writing.Store(false)
	c.wroteAt = time.Now()
	if c.writerDone != nil {
		close(c.writerDone)
		c.writerDone = nil
	}
	return true
}

// endStream signals the end of the stream to the peer. The reader detects when the peer closes its
// side; without a reader, the connection closes immediately.
func (c *Conn) endStream() {
	half, ok := c.nc.(interface{ CloseWrite() error })
	c.mu.Lock()
	started := c.handler != nil
	c.mu.Unlock()
	if !ok || !started || half.CloseWrite() != nil {
		c.Close()
	}
}

// writeLoop is the writer goroutine.
func (c *Conn) writeLoop() {
	for {
		for c.hasMore() {
			if err := c.writeSome(); err != nil {
				c.writeFailed(err)
			}
		}
		if c.stopWriting() {
			return
		}
		c.queueMu.Lock()
		c.takeQueued()
		c.queueMu.Unlock()
	}
}

// writeSome writes the beginning of the batch: as much of one chunk as the kernel accepts without
// blocking or, if that is nothing, one gathering write.
func (c *Conn) writeSome() error {
	left := c.unwritten()
	s := &left[0]
	if alone := len(left) == 1 || !left[1].shared; alone && !s.shared && c.records == nil {
		n, err := c.w.raw.try(s.buf[s.off:])
		if err != nil {
			return err
		}
		if n > 0 {
			c.advance(n)
			return nil
		}
	}
	return c.writeVector(writeStallTimeout)
}

// writeVector makes one gathering write and blocks for at most timeout.
func (c *Conn) writeVector(timeout time.Duration) error {
	if c.records != nil {
		n, err := c.writeRecords(timeout)
		if timeout == writeStallTimeout && err == nil {
			c.adaptKernel(n, len(c.unwritten()) > 0)
		}
		return err
	}
	v := c.vector()
	n, err := c.w.raw.wait(&v, timeout)
	if timeout == writeStallTimeout && err == nil {
		c.adaptKernel(n, len(v) > 0)
	}
	clear(c.w.vector[:cap(c.w.vector)])
	if n > 0 {
		c.advance(int(n))
	}
	return err
}

// vector returns the beginning of the batch for one gathering write.
func (c *Conn) vector() net.Buffers {
	left := c.unwritten()
	v := c.w.vector[:0]
	for i := range left[:min(len(left), maxVector)] {
		v = append(v, left[i].buf[left[i].off:])
	}
	c.w.vector = v
	return v
}

// advance counts n bytes as written, frees segments that are finished, and notifies the handler.
func (c *Conn) advance(n int) {
	c.w.written.Add(int64(n))
	c.traffic.written.Add(int64(n))
	if c.records != nil {
		n = c.w.sealed.advance(n)
	}
	var msgs, bytes int
	for n > 0 {
		s := &c.w.batch[c.w.next]
		left := len(s.buf) - s.off
		if n < left {
			s.off += n
			break
		}
		n -= left
		msgs += s.msgs
		bytes += s.bytes
		s.free()
		c.w.next++
	}
	c.takenMsgs.Add(-int64(msgs))
	c.takenBytes.Add(-int64(bytes))
	c.mu.Lock()
	h := c.handler
	c.mu.Unlock()
	if h != nil {
		h.Wrote(c, msgs, bytes)
	}
}

// writeFailed drops the batch. Reading continues for brokenGrace: the peer may have sent
// the reason before the connection broke.
func (c *Conn) writeFailed(err error) {
	for i := range c.unwritten() {
		c.unwritten()[i].free()
	}
	c.w.batch, c.w.next = nil, 0
	c.w.unsealed.restart(nil)
	c.w.sealed.free()
	c.takenMsgs.Store(0)
	c.takenBytes.Store(0)
	c.mu.Lock()
	broken := c.state.Load() == stateOpen
	if broken {
		c.state.Store(stateBroken)
		c.failure = err
		c.timer = time.AfterFunc(brokenGrace, func() { c.closeBy(false) })
	}
	c.mu.Unlock()
	if !broken {
		c.Close()
	}
	c.dropQueued()
}
