package link

import (
	"cmp"
	"errors"
	"fmt"
	"sync"

	"github.com/zyremesh/go-zyre/internal/link/record"
)

// With the record layer, the reader decrypts into the memory that a read would fill on an
// unencrypted connection: a read buffer, or the body of a large frame. It decodes every complete
// record of a read before it does anything else. So a reader that is parked or interrupted never
// holds decrypted data back, only the beginning of one record.

// largeRecordBuf has room for the largest record, and for the beginning of the next.
type largeRecordBuf [record.MaxPayload + record.MaxOverhead + readAhead]byte

var largeRecordBufs = sync.Pool{New: func() any { return new(largeRecordBuf) }}

// partialRecord is the beginning of a record whose end has not arrived.
type partialRecord struct {
	data  []byte          // the received part, with its header
	large *largeRecordBuf // holds data if the record has largeFrame bytes or more; otherwise nil
	size  int             // the size of the whole record if it is large; otherwise 0
}

// keep replaces the content with a copy of rest, whose header is h. rest may lie in p.large.
func (p *partialRecord) keep(rest []byte, h record.Header) {
	if h.Payload >= largeFrame {
		if p.large == nil {
			p.large = largeRecordBufs.Get().(*largeRecordBuf)
		}
		n := copy(p.large[:], rest)
		p.data = p.large[:n]
		p.size = h.RecordSize()
		return
	}
	if p.large != nil || len(rest) == 0 {
		p.data = nil
	}
	p.data = append(p.data[:0], rest...)
	p.releaseLarge()
}

func (p *partialRecord) releaseLarge() {
	if p.large != nil {
		largeRecordBufs.Put(p.large)
		p.large = nil
		p.size = 0
	}
}

// readRecords waits for one read, and delivers the messages in the records that it completes.
func (r *reader) readRecords() error {
	if r.record.large != nil {
		return r.readLargeRecord()
	}
	carried := len(r.record.data)
	in, n, err := r.src.readNext(r.record.data, maxRead)
	if err != nil {
		return err
	}
	r.countRead(n - carried)
	r.noteProgress(n - carried)
	r.shortRead = n < maxRead
	if r.src.waited && r.conn.reading.pollsIdle {
		r.expectMore = r.conn.reading.noteArrival()
	}
	return r.takeRecords(in, in.memory()[:n])
}

// readLargeRecord reads more of a large record, and with its end the beginning of the next.
func (r *reader) readLargeRecord() error {
	p := &r.record
	space := p.large[len(p.data) : p.size+readAhead]
	n, err := r.src.readInto(space, nil)
	if err != nil {
		return err
	}
	r.countRead(n)
	r.noteProgress(n)
	r.shortRead = n < len(space)
	p.data = p.large[:len(p.data)+n]
	if len(p.data) < p.size {
		return r.setTTL(0)
	}
	return r.takeRecords(nil, p.data)
}

// takeRecords opens the complete records in wire, delivers their messages, and keeps the rest. If
// in is not nil, it holds wire and goes back to its pool. On error, takeRecords delivers the
// messages of the preceding records.
func (r *reader) takeRecords(in *readBuf, wire []byte) error {
	h, err := record.ParseHeader(wire)
	for err == nil && h.Length > 0 && h.RecordSize() <= len(wire) {
		if err = r.openRecord(h, wire[:h.RecordSize()]); err == nil {
			wire = wire[h.RecordSize():]
			h, err = record.ParseHeader(wire)
		}
	}
	if err == nil {
		r.record.keep(wire, h)
	}
	if in != nil {
		putReadBuf(in) // before the handler runs, which may block
	}
	err = cmp.Or(r.flushPlain(), recordError(err))
	if err == nil && len(r.record.data) > 0 {
		return r.setTTL(0) // something has arrived after the last PING
	}
	return err
}

// recordError adds the sentinel of this package to an error of package record.
func recordError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, record.ErrTooLarge):
		return fmt.Errorf("%w: %w", ErrTooLarge, err)
	case errors.Is(err, record.ErrInvalid):
		return fmt.Errorf("%w: %w", ErrProtocol, err)
	}
	return err
}

// openRecord decrypts one record. It copies the payload only if that does not fit into the memory
// where the next plaintext belongs.
func (r *reader) openRecord(h record.Header, sealed []byte) error {
	if r.plain != nil && r.plainLen+h.Payload > maxRead {
		if err := r.flushPlain(); err != nil {
			return err
		}
	}
	if space := r.plainSpace(); h.Payload <= len(space) {
		if _, err := r.conn.records.Open(space[:0], h, sealed); err != nil {
			return err
		}
		return r.addPlain(h.Payload)
	}
	payload, err := r.conn.records.Open(sealed[h.Length:h.Length], h, sealed)
	for err == nil && len(payload) > 0 {
		n := copy(r.plainSpace(), payload)
		payload = payload[n:]
		err = r.addPlain(n)
	}
	return err
}

// plainSpace returns the memory for the next plaintext, which is never empty: the rest of a large
// frame, or else the rest of a read buffer that begins with the unfinished frame.
func (r *reader) plainSpace() []byte {
	if r.plain == nil {
		if space := r.dec.large.space(); space != nil {
			return space
		}
		r.plain = getReadBuf()
		r.plainLen = copy(r.plain.memory(), r.partial)
	}
	return r.plain.memory()[r.plainLen:]
}

// addPlain records that n bytes were put into plainSpace.
func (r *reader) addPlain(n int) error {
	if r.plain == nil {
		if err := r.setTTL(0); err != nil {
			return err
		}
		return r.fillBody(n)
	}
	r.plainLen += n
	if r.plainLen == maxRead {
		return r.flushPlain()
	}
	return nil
}

// flushPlain decodes the plaintext in the read buffer, and delivers its messages.
func (r *reader) flushPlain() error {
	in := r.plain
	if in == nil {
		return nil
	}
	r.plain = nil
	if err := r.setTTL(0); err != nil {
		putReadBuf(in)
		return err
	}
	return r.take(in, in.memory()[:r.plainLen])
}
