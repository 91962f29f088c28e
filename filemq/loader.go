package filemq

import (
	"context"
	"crypto/sha1"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/packing"
	"github.com/zyremesh/go-zyre/link"
)

// loader reads files for one client. It runs a goroutine only while there is data to read, and keeps at
// most one file open.
type loader struct {
	// Guarded by the server's mu.
	next    *engine.Load // the next read
	running bool
	ended   bool   // the connection has ended
	idle    bool   // the open file is no longer needed
	data    []byte // the bytes that are being sent, in buf
	// large is the message with data until the goroutine has written it.
	large link.LargeWrite

	// Used only by the goroutine. Without a goroutine, guarded by the server's mu.
	content Content
	entry   Entry // the entry of content
	buf     *[]byte
	packer  *packing.Packer
	packed  []byte // memory for compressed chunks
}

// headRoom is the space reserved before the file data for the message header.
const headRoom = 2 * wire.MaxPath

// buffers is a pool of file read buffers.
var buffers = sync.Pool{New: func() any { return new([]byte) }}

// requestLoad starts a read. The caller must hold the server's mu.
func (ln *serverConn) requestLoad(l *engine.Load) {
	if ln.ended {
		return
	}
	if l.N == 0 {
		ln.idle = true
		if !ln.running {
			ln.closeContent()
		}
		return
	}
	load := *l
	ln.next = &load
	ln.idle = false
	if !ln.running {
		ln.running = true
		ln.s.work.Go(ln.load)
	}
}

// end ends the loader when the connection has ended. The caller must hold the server's
// mu.
func (ln *serverConn) end() {
	ln.ended = true
	ln.next = nil
	if !ln.running {
		ln.closeContent()
	}
}

// load reads until there is nothing to read. Usually, the client accepts data more slowly
// than the disk delivers it.
func (ln *serverConn) load() {
	s := ln.s
	var self notifier
	defer self.end()
	ln.buf = buffers.Get().(*[]byte)
	flushed := time.Now()
	s.mu.Lock()
	for ln.next != nil && !s.stopped {
		l := ln.next
		ln.next = nil
		s.mu.Unlock()
		in := &engine.Loaded{Link: ln.link}
		if data, err := ln.read(s.ctx, l); err != nil {
			in.Err = err
		} else {
			in.Data = data
			in.Packed = ln.pack(l, data)
		}
		s.mu.Lock()
		if !s.stopped && !ln.ended {
			ln.data = in.Data
			s.step(in)
			ln.data = nil
		}
		if isBatched(l) && isBatched(ln.next) && !s.stopped && time.Since(flushed) < maxBatchTime {
			continue
		}
		if ln.large != (link.LargeWrite{}) {
			// Write before Notify is called, which may take long.
			s.mu.Unlock()
			ln.large.FlushBlocking()
			s.mu.Lock()
			ln.large = link.LargeWrite{}
		}
		s.unlockFrom(&self)
		s.mu.Lock()
		s.awaitRoom()
		flushed = time.Now()
	}
	ln.running = false
	if ln.idle || ln.ended || s.stopped {
		ln.closeContent()
	}
	buffers.Put(ln.buf)
	ln.buf = nil
	ln.packed = nil
	s.unlock()
}

// Consecutive files of up to maxBatchedSize bytes share one write to the connection, if they are read within
// maxBatchTime. The connection copies messages of that size.
const (
	maxBatchedSize = 8 << 10
	maxBatchTime   = 2 * time.Millisecond
)

// isBatched reports whether l, which may be nil, reads such a file.
func isBatched(l *engine.Load) bool { return l != nil && l.Entry.Size <= maxBatchedSize }

// read reads a part of a file, and checks that it is the announced file.
func (ln *serverConn) read(ctx context.Context, l *engine.Load) ([]byte, error) {
	if ln.content != nil && !(ln.entry.Path == l.Entry.Path && ln.entry.SameContent(&l.Entry)) {
		ln.closeContent()
	}
	if ln.content == nil {
		source, name, ok := ln.s.mount(l.Entry.Path)
		if !ok {
			return nil, engine.ErrName
		}
		c, err := source.Open(ctx, name)
		if err != nil {
			return nil, err
		}
		ln.content = c
		ln.entry = l.Entry
		if is := c.Entry(); !is.SameContent(&l.Entry) {
			return nil, ErrChanged
		}
	}
	if len(*ln.buf) < headRoom+l.N {
		*ln.buf = make([]byte, headRoom+l.N)
	}
	data := (*ln.buf)[headRoom : headRoom+l.N]
	if l.Digest {
		sum := sha1.New()
		_, err := io.Copy(sum, disk.Cancelable(ctx, io.NewSectionReader(ln.content, 0, l.Entry.Size)))
		return sum.Sum(data[:0]), err
	}
	n, err := ln.content.ReadAt(data, l.Offset)
	switch {
	case n == l.N:
		return data, nil
	case err == nil, errors.Is(err, io.EOF):
		return nil, ErrChanged
	}
	return nil, err
}

func (ln *serverConn) closeContent() {
	if ln.content != nil {
		_ = ln.content.Close() // opened read-only
		ln.content = nil
	}
}

// send queues a message. It puts the header right before the content in the read buffer,
// so that nothing is copied. The caller must hold the server's mu.
func (ln *serverConn) send(m *wire.Msg, scratch *[]byte) {
	if len(m.Chunk) == 0 || len(ln.data) == 0 || &m.Chunk[0] != &ln.data[0] {
		*scratch = m.Append((*scratch)[:0])
		ln.s.queue(ln.conn, *scratch)
		return
	}
	*scratch = m.AppendHead((*scratch)[:0])
	head := *scratch
	frame := (*ln.buf)[headRoom-len(head) : headRoom+len(m.Chunk)]
	copy(frame, head)
	ln.large = ln.conn.QueueLarge(frame, nil)
}
