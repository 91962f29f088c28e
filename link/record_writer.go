package link

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
)

// With the record layer, the writer's batch holds plaintext, exactly as on an unencrypted
// connection. The writer encrypts the beginning of the batch into a buffer, and the plaintext of a
// record counts as written once the kernel has accepted the whole record.

const (
	// smallRecord is the payload limit of a record on a slow or idle connection, in bytes. Such a
	// record fills about one TCP segment, so the receiver can decrypt data as it arrives.
	smallRecord = 1400
	// A record may carry 1/recordShare of the bytes sent recently. At a steady throughput, a record
	// then occupies the link for 8 to 16 ms.
	recordShare = 64
	// maxSealed is the most ciphertext that one write carries, in bytes.
	maxSealed = 256 << 10
	// maxSealedDirect is how much the caller of Flush encrypts before it leaves the rest to the
	// writer goroutine, in bytes. It equals one gathering write of plain chunks.
	maxSealedDirect = maxVector * largeChunk
)

// recordLayer is the state of a connection with the record layer. It holds no buffers.
type recordLayer struct {
	*record.Session
	sizer recordSizer // owned by the writer
}

// recordSizer adapts the size of records to the throughput of a connection.
type recordSizer struct{ recent recentBytes }

// limit returns the largest payload for records that are sealed now.
func (s *recordSizer) limit(now time.Duration) int {
	return int(min(max(s.recent.at(now)/recordShare, smallRecord), record.MaxPayload))
}

// sealedRecords holds the first records of the batch until they are written.
type sealedRecords struct {
	buf     []byte // from newBody; nil if everything is written
	written int    // buf[:written] is written
	counted int    // end of the last record that is written completely
}

// advance records that n more bytes were written, and returns the total payload size of the records
// that they complete.
func (s *sealedRecords) advance(n int) (payload int) {
	s.written += n
	for s.counted < s.written {
		h, err := record.ParseHeader(s.buf[s.counted:])
		if err != nil {
			panic("invariant: link: a record that was just sealed has an invalid header")
		}
		if s.counted+h.RecordSize() > s.written {
			break
		}
		s.counted += h.RecordSize()
		payload += h.Payload
	}
	if s.written == len(s.buf) {
		s.free()
	}
	return payload
}

func (s *sealedRecords) free() {
	if s.buf != nil {
		freeBody(s.buf)
		*s = sealedRecords{}
	}
}

// pendingRecords returns the ciphertext to write next. The batch must not be finished.
func (c *Conn) pendingRecords() []byte {
	s := &c.writer.sealed
	if s.buf == nil {
		s.buf = c.records.seal(c.unwritten())
	}
	return s.buf[s.written:]
}

// seal encrypts the beginning of segs into a buffer from newBody. A record never spans two
// segments. So no plaintext is copied, and a large shared frame begins a record, which the
// receiver can decrypt directly into the memory of that frame.
func (l *recordLayer) seal(segs []segment) []byte {
	limit := l.sizer.limit(time.Since(epoch))
	buf := newBody(max(minBody, sealedSize(segs, limit)))
	for i := range segs {
		for plain := segs[i].buf[segs[i].written:]; len(plain) > 0; {
			n := min(len(plain), limit)
			if n+record.MaxOverhead > cap(buf)-len(buf) {
				return buf
			}
			buf = l.Seal(buf, plain[:n])
			plain = plain[n:]
			l.sizer.recent.count += int64(n)
		}
	}
	return buf
}

// sealedSize returns how much room the next write needs for segs, in records of up to limit
// bytes. A slow connection encrypts less in advance than a fast one.
func sealedSize(segs []segment, limit int) int {
	most := min(recordShare*limit, maxSealed)
	size := 0
	for i := 0; i < len(segs) && size < most; i++ {
		n := min(len(segs[i].buf)-segs[i].written, most)
		size += n + (n/limit+1)*record.MaxOverhead
	}
	return min(size, most)
}

// tryRecords encrypts and writes the batch for as long as the kernel accepts it without blocking.
func (c *Conn) tryRecords() error {
	for total := 0; total < maxSealedDirect && len(c.unwritten()) > 0; {
		pending := c.pendingRecords()
		n, err := c.writer.raw.try(pending)
		if n > 0 {
			c.advance(n)
		}
		if err != nil || n < len(pending) {
			return err
		}
		total += n
	}
	return nil
}

// writeRecords encrypts and writes the batch until it is finished or the timeout has passed. It
// returns the number of bytes written.
func (c *Conn) writeRecords(timeout time.Duration) (total int64, err error) {
	began := time.Now()
	for left := timeout; left > 0 && err == nil && len(c.unwritten()) > 0; left = timeout - time.Since(began) {
		pending := c.pendingRecords()
		var n int
		n, err = c.writer.raw.try(pending)
		if n == 0 && err == nil {
			n, err = c.awaitWrite(pending, left)
		}
		if n > 0 {
			c.advance(n)
		}
		total += int64(n)
	}
	return total, err
}

// awaitWrite is writeBlocking for one buffer.
func (c *Conn) awaitWrite(b []byte, timeout time.Duration) (int, error) {
	c.writer.vector = append(c.writer.vector[:0], b)
	c.writer.pending = c.writer.vector
	n, err := c.writeBlocking(&c.writer.pending, timeout)
	c.writer.pending = nil
	clear(c.writer.vector)
	return int(n), err
}
