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

// reader is the state that a Conn needs only while it is read.
type reader struct {
	c          *Conn
	src        rawReader
	dec        decoder
	partial    []byte        // the beginning of a frame
	ttl        time.Duration // timeout announced by the last PING; 0 if anything has arrived since
	beforePing int           // messages of the current batch that came before that PING
	pongQueued bool          // a PONG is queued and not flushed
	taken      bool          // the handler has taken the batch
	shortRead  bool          // the last read returned less than it had room for
	afterLarge bool          // a large frame has just ended: see readAhead
	expectMore bool          // more is likely to come soon: see warmWindow
	after      [readAhead]byte
	unfinished int64         // bytes that the Budget counts
	progress   int           // bytes since the last progress: see noteProgress
	unnoticed  int           // bytes since the last call of Receiving, up to receivingBytes
	noticedAt  time.Duration // time of that call, since epoch

	// With the record layer: see record_reader.go.
	record    partialRecord
	plain     *readBuf // decrypted and not yet decoded; nil between two reads
	plainSize int

	batch   *Batch // being decoded; nil otherwise
	handoff Relief // the handler, if it implements Relief
	served  bool   // the handler has received messages since handedOff last asked it
	onData  func() // called before messages are delivered: see Conn.Read
}

var readers = sync.Pool{New: func() any {
	r := new(reader)
	r.dec.command = r.command
	return r
}}

// newReader borrows a reader for c.
func newReader(c *Conn) *reader {
	r := readers.Get().(*reader)
	r.c = c
	r.src.nc, r.src.raw = c.nc, c.raw
	r.dec.limits, r.dec.boxes, r.dec.pubsub, r.dec.opening = c.limits.limits(), c.boxes, c.pubsub, c.opening
	r.expectMore = !c.pollsIdle || c.noteArrival()
	if c.raw != nil {
		r.handoff, _ = c.handler.(Relief)
	}
	return r
}

// handedOff reports whether a receiver wants to continue reading.
func (r *reader) handedOff() bool {
	if !r.served || r.handoff == nil || r.ttl != 0 {
		return false
	}
	r.served = false
	return r.handoff.Relieves()
}

// free returns r to the pool. It holds no part of a message, or the Conn has ended.
func (r *reader) free() {
	if r.unfinished > 0 {
		r.c.share.Set(0)
	}
	r.c.opening = r.dec.opening
	r.record.releaseLarge()
	*r = reader{
		src: rawReader{ready: r.src.ready},
		dec: decoder{command: r.dec.command},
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
			relief := r.handoff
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
		if r.onData != nil {
			if r.served {
				r.served = false
				return errReaderReleased
			}
		} else if r.handedOff() {
			return errReaderReleased
		} else if r.mayPollIdle() {
			return errNoData
		}
		if err = r.expectTraffic(); err != nil {
			break
		}
		if r.c.records != nil {
			err = r.readRecords()
		} else if space := r.dec.space(); space != nil {
			r.noteUnfinished() // it may have grown
			err = r.readBody(space)
		} else {
			err = r.readFrames()
		}
	}
	switch {
	case r.onData != nil && r.c.interruptedBy(err):
		err = errReadInterrupted
	case err == io.EOF && r.midMessage():
		err = io.ErrUnexpectedEOF
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = fmt.Errorf("%w for %v", ErrSilent, r.ttl)
	}
	return err
}

// mayPollIdle reports whether the idle poller can wait for the next read: nothing is likely to
// come soon, and the reader holds nothing that would be lost.
func (r *reader) mayPollIdle() bool {
	return r.shortRead && !r.expectMore && r.ttl == 0 && !r.midMessage()
}

// midMessage reports whether a part of a frame, message or record has arrived.
func (r *reader) midMessage() bool {
	return len(r.partial) > 0 || r.dec.midMessage() || len(r.record.data) > 0
}

// readLeftover delivers the messages that came with the end of the handshake.
func (r *reader) readLeftover() error {
	if len(r.c.leftover) == 0 {
		return nil
	}
	r.shortRead = true
	surplus := r.c.leftover
	r.c.leftover = nil // the handler may keep it
	if r.c.records != nil {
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
	if r.src.waited && r.c.pollsIdle {
		r.expectMore = r.c.noteArrival()
	}
	return r.take(in, in.memory()[:n])
}

// readBody waits for more of a large frame. With the end of the frame, it reads the beginning of
// what follows.
func (r *reader) readBody(space []byte) error {
	var after []byte
	if r.dec.missing() == len(space) {
		after = r.after[:]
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
	r.afterLarge = r.dec.space() == nil
	b.taken = &r.taken
	r.deliver(in)
	return nil
}

// take decodes data, which may lie in in, and delivers its messages. On error, it delivers those
// that precede the error.
func (r *reader) take(in *readBuf, data []byte) error {
	b := in.begin()
	// Opened boxes have memory of their own. After a large frame, data is likely just the
	// beginning of the next one, and has no message for the handler.
	detached := len(data) <= keepCopied || r.c.boxes != nil
	bulk := r.afterLarge
	r.afterLarge = false
	if bulk && !messageEnds(data) {
		detached = false
	} else if detached && r.c.boxes == nil {
		data, b.listSpace = in.detach(data)
	}
	r.batch = b
	rest, err := r.dec.decode(b, data)
	r.batch = nil
	if r.ttl != 0 && (b.Len() > r.beforePing || len(rest) > 0) {
		err = cmp.Or(err, r.setTTL(0)) // there was more after the PING
	}
	var next *readBuf
	if r.dec.again {
		next = getReadBuf()
		data, rest = next.memory()[:copy(next.memory(), rest)], nil
	}
	if len(rest) == 0 {
		r.partial = nil
	} else {
		r.partial = append(r.partial[:0], rest...)
	}
	if r.c.boxes != nil {
		in.release()
		b.data = nil
	}
	if !detached {
		b.taken = &r.taken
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
		r.c.Flush() // before the handler, which may block
	}
	if state := r.c.state.Load(); b.Len() == 0 || state == stateDraining || state == stateClosed {
		in.end(false)
		putReadBuf(in)
		return
	}
	r.served = true
	if r.onData != nil {
		r.onData()
	}
	r.c.handler.Receive(r.c, b)
	if r.taken {
		r.taken = false // the handler owns in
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

// expectTraffic sets the deadline that follows from a PING, if nothing has come since. It
// follows a Receive that may have taken any time, so the time begins with the read.
func (r *reader) expectTraffic() error {
	if r.ttl == 0 {
		return nil
	}
	return r.c.nc.SetReadDeadline(time.Now().Add(r.ttl))
}

// setTTL records how long the peer may be silent from now on, or 0 for no limit. RFC 37, "Connection
// Heartbeating": the time of a PING counts until anything else arrives.
func (r *reader) setTTL(ttl time.Duration) error {
	if ttl == r.ttl {
		return nil
	}
	r.ttl = ttl
	r.served = true // stops a direct read, because the deadline changes
	if ttl != 0 {
		return nil // see expectTraffic
	}
	return r.c.nc.SetReadDeadline(time.Time{})
}

// command handles a command.
func (r *reader) command(body []byte) error {
	name, data, err := cutCommand(body)
	if err != nil {
		return err
	}
	switch string(name) {
	case cmdPing:
		ttl, context, err := parsePing(data)
		if err != nil {
			return err
		}
		if err := r.setTTL(ttl); err != nil {
			return err
		}
		r.beforePing = 0
		if r.batch != nil {
			r.beforePing = r.batch.Len()
		}
		r.pongQueued = r.c.pong(context) || r.pongQueued
	case cmdError:
		return peerError(data)
	}
	return nil // PONG, and commands of later versions
}

// pong queues the answer to a PING, and reports whether it did.
func (c *Conn) pong(context []byte) bool {
	var frame [shortHeader + 1 + len(cmdPong) + maxPingContext]byte
	pong := appendPong(frame[:0], context)
	c.queueMu.Lock()
	defer c.queueMu.Unlock()
	if c.state.Load() != stateOpen || c.out.pongs >= maxPongs {
		return false
	}
	c.out.write(pong, len(pong))
	c.out.pongs++
	return true
}
