package link

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync"
	"time"
)

// reader is the state that a Conn needs only while it is read. One goroutine uses it at a time.
type reader struct {
	conn    *Conn
	src     rawReader // makes the system calls
	dec     decoder   // splits what src has read into messages
	partial []byte    // the incomplete end of the last read, which goes in front of the next

	// Delivery.
	batch      *Batch // the batch that is being decoded; nil otherwise
	batchTaken bool   // the handler has called Take during the current Receive
	relief     Relief // the handler, if it implements Relief and the connection has a descriptor
	served     bool   // the handler has received messages since the reader last considered a handoff
	onData     func() // called before messages are delivered; nil unless Conn.Read runs

	// Heartbeats.
	pingTTL    time.Duration // the timeout that the last PING announced; 0 if anything has arrived since
	beforePing int           // how many messages of the current batch came before that PING
	pongQueued bool          // a PONG is queued and not flushed

	// Predictions about the next read.
	shortRead    bool            // the last read returned less than it had room for, so the socket is empty
	expectMore   bool            // data arrived twice within warmWindow, so the reader stays
	afterLarge   bool            // a large frame has just ended, so the next read is limited to readAhead
	readAheadBuf [readAhead]byte // receives what follows the end of a large frame

	// Progress within a message.
	budgeted      int64          // the bytes of the partial message that Conn.budget counts
	sinceProgress int            // the bytes that have arrived since the budget last saw progress
	receiving     receivingPacer // decides when to call ProgressHandler.Receiving

	// With the record layer.
	record   partialRecord // the record whose end has not arrived
	plain    *readBuf      // plaintext that is not yet decoded; nil between two reads
	plainLen int           // the bytes in plain
}

var readers = sync.Pool{New: func() any {
	r := new(reader)
	r.dec.onCommand = r.command
	return r
}}

// newReader borrows a reader for c.
func newReader(c *Conn) *reader {
	r := readers.Get().(*reader)
	r.conn = c
	r.src.netConn = c.netConn
	r.src.descriptor = c.descriptor
	r.dec.limits = c.limits.limits()
	r.dec.boxes = c.boxes
	r.dec.deliversSubscriptions = c.reading.deliversSubscriptions
	r.dec.opening = c.reading.opening
	r.expectMore = !c.reading.pollsIdle || c.reading.noteArrival()
	if c.descriptor != nil {
		r.relief, _ = c.handler.(Relief)
	}
	return r
}

// handedOff reports whether a receiver wants to continue reading.
func (r *reader) handedOff() bool {
	if !r.served || r.relief == nil || r.pingTTL != 0 {
		return false
	}
	r.served = false
	return r.relief.Relieves()
}

// free returns r to the pool. It holds no part of a message, or the Conn has ended.
func (r *reader) free() {
	if r.budgeted > 0 {
		r.conn.reading.budgetShare.Set(0)
	}
	r.conn.reading.opening = r.dec.opening
	r.record.releaseLarge()
	*r = reader{
		src: rawReader{ready: r.src.ready},
		dec: decoder{onCommand: r.dec.onCommand},
	}
	readers.Put(r)
}

// readLoop is the reader goroutine. With an idle poller, it exits when there is nothing to read,
// and another one starts when there is.
func (c *Conn) readLoop() { c.readOn(newReader(c)) }

func (c *Conn) readOn(r *reader) {
	for {
		switch err := r.read(); err {
		case errReaderReleased:
			relief := r.relief
			c.releaseReader(r)
			relief.Vacant()
			return
		case errNoData:
			r.free()
			if c.pollIdle() {
				return // the next reader owns c
			}
			r = newReader(c)
		default:
			c.endReading(r, err)
			return
		}
	}
}

// endReading closes a connection that cannot be read any further.
func (c *Conn) endReading(r *reader, err error) {
	r.free()
	c.readerEnded(err)
}

// errNoData stops reading because no data is available.
var errNoData = errors.New("link: nothing to read")

// read reads until there is nothing to read, another reader continues, or the connection ends.
func (r *reader) read() error {
	err := r.readLeftover()
	for err == nil {
		r.noteUnfinished()
		r.noteReceiving()
		if stop := r.reasonToStop(); stop != nil {
			return stop
		}
		if err = r.expectTraffic(); err != nil {
			break
		}
		if r.conn.records != nil {
			err = r.readRecords()
		} else if space := r.dec.large.space(); space != nil {
			r.noteUnfinished() // it may have grown
			err = r.readBody(space)
		} else {
			err = r.readFrames()
		}
	}
	switch {
	case r.onData != nil && r.conn.interruptedBy(err):
		err = errReadInterrupted
	case err == io.EOF && r.midMessage():
		err = io.ErrUnexpectedEOF
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = fmt.Errorf("%w for %v", ErrSilent, r.pingTTL)
	}
	return err
}

// reasonToStop returns errReaderReleased or errNoData if this goroutine should not read again.
func (r *reader) reasonToStop() error {
	isReceiver := r.onData != nil
	switch {
	case isReceiver && r.served:
		r.served = false
		return errReaderReleased
	case isReceiver:
		return nil
	case r.handedOff():
		return errReaderReleased
	case r.mayPollIdle():
		return errNoData
	}
	return nil
}

// mayPollIdle reports whether the idle poller can wait for the next read: nothing is likely to
// come soon, and the reader holds nothing that would be lost.
func (r *reader) mayPollIdle() bool {
	return r.shortRead && !r.expectMore && r.pingTTL == 0 && !r.midMessage()
}

// midMessage reports whether a part of a frame, message or record has arrived.
func (r *reader) midMessage() bool {
	return len(r.partial) > 0 || r.dec.midMessage() || len(r.record.data) > 0
}

// readLeftover delivers the messages that came with the end of the handshake.
func (r *reader) readLeftover() error {
	if len(r.conn.reading.leftover) == 0 {
		return nil
	}
	r.shortRead = true
	surplus := r.conn.reading.leftover
	r.conn.reading.leftover = nil // the handler may keep it
	if r.conn.records != nil {
		return r.takeRecords(nil, surplus)
	}
	return r.take(getReadBuf(), surplus)
}

// readFrames waits for one read, and delivers the messages that end in it.
func (r *reader) readFrames() error {
	room := maxRead
	if r.afterLarge {
		room = readAhead
	}
	in, n, err := r.src.readNext(r.partial, room)
	if err != nil {
		return err
	}
	r.countRead(n - len(r.partial))
	r.shortRead = n < room
	if err := r.setTTL(0); err != nil {
		return err
	}
	if r.src.waited && r.conn.reading.pollsIdle {
		r.expectMore = r.conn.reading.noteArrival()
	}
	return r.take(in, in.memory()[:n])
}

// readBody waits for more of a large frame. With the end of the frame, it reads the beginning of
// what follows.
func (r *reader) readBody(space []byte) error {
	var after []byte
	if r.dec.large.missing() == len(space) {
		after = r.readAheadBuf[:]
	}
	n, err := r.src.readInto(space, after)
	if err != nil {
		return err
	}
	if err := r.setTTL(0); err != nil {
		return err
	}
	r.countRead(n)
	r.noteProgress(n)
	r.shortRead = n < len(space)+len(after)
	after = after[:max(0, n-len(space))]
	if err := r.fillBody(n - len(after)); err != nil || len(after) == 0 {
		return err
	}
	return r.take(getReadBuf(), after)
}

// fillBody records that n more bytes of a large frame are in place, and delivers the message if it
// ends with them.
func (r *reader) fillBody(n int) error {
	in := getReadBuf()
	b := in.begin()
	if err := r.dec.filled(b, n); err != nil {
		putReadBuf(in)
		return err
	}
	r.afterLarge = r.dec.large.space() == nil
	b.taken = &r.batchTaken
	r.deliver(in)
	return nil
}

// take decodes data, which may lie in in, and delivers its messages. On error, it delivers those
// that precede the error.
func (r *reader) take(in *readBuf, data []byte) error {
	b := in.begin()
	// Opened boxes have memory of their own. After a large frame, data is likely just the
	// beginning of the next one, and has no message for the handler.
	detached := len(data) <= keepCopied || r.conn.boxes != nil
	wasAfterLarge := r.afterLarge
	r.afterLarge = false
	if wasAfterLarge && !messageEnds(data) {
		detached = false
	} else if detached && r.conn.boxes == nil {
		data, b.listSpace = in.detach(data)
	}
	r.batch = b
	rest, err := r.dec.decode(b, data)
	r.batch = nil
	hasMoreAfterPing := b.Len() > r.beforePing || len(rest) > 0
	if r.pingTTL != 0 && hasMoreAfterPing {
		ttlErr := r.setTTL(0)
		err = cmp.Or(err, ttlErr)
	}
	var next *readBuf
	if r.dec.decodeAgain {
		next = getReadBuf()
		n := copy(next.memory(), rest)
		data = next.memory()[:n]
		rest = nil
	}
	if len(rest) == 0 {
		r.partial = nil
	} else {
		r.partial = append(r.partial[:0], rest...)
	}
	if r.conn.boxes != nil {
		in.release()
		b.data = nil
	}
	if !detached {
		b.taken = &r.batchTaken
	}
	r.deliver(in)
	if next != nil {
		return r.take(next, data)
	}
	return err
}

// deliver passes the batch of in to the handler, and returns in to its pool.
func (r *reader) deliver(in *readBuf) {
	b := &in.batch
	if r.pongQueued {
		r.pongQueued = false
		r.conn.Flush() // before the handler, which may block
	}
	if b.Len() == 0 || !r.conn.state.canDeliver() {
		in.end(false)
		putReadBuf(in)
		return
	}
	r.served = true
	if r.onData != nil {
		r.onData()
	}
	r.conn.handler.Receive(r.conn, b)
	if r.batchTaken {
		r.batchTaken = false // the handler owns in
	} else {
		in.end(b.kept && b.taken != nil)
		putReadBuf(in)
	}
	if r.shortRead && r.onData == nil && !r.mayPollIdle() {
		// Let a receiver of these messages run before the next read, which would
		// probably find nothing.
		runtime.Gosched()
	}
}
