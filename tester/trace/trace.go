// Package trace is part of tester: it writes histories to files during a test, and reads them
// later.
package trace

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/tester/history"
)

// Writer writes a history. It is not safe for concurrent use.
type Writer struct {
	file *os.File
	buf  *bufio.Writer
	enc  history.Encoder
	line []byte
}

// Create creates or truncates a file, and starts a history in it.
func Create(path string) (*Writer, error) {
	f, err := disk.OS.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o666) // os.Create would read from a pipe too
	if err != nil {
		return nil, disk.Explain(path, err)
	}
	w := &Writer{file: f, buf: bufio.NewWriterSize(f, 64<<10)}
	_, _ = w.buf.Write(history.AppendHeader(nil)) // buf keeps an error for Close
	return w, nil
}

// Put writes r. Any error is returned by Close.
func (w *Writer) Put(r *history.Record) {
	w.line = w.enc.Append(w.line[:0], r)
	_, _ = w.buf.Write(w.line)
}

// Close completes the file, and returns the first error of all calls.
func (w *Writer) Close() error {
	return errors.Join(w.buf.Flush(), w.file.Close())
}

// Reader reads a history. It is not safe for concurrent use.
type Reader struct {
	from io.Reader
	dec  history.Decoder
	buf  []byte // data that is not decoded yet
	done bool   // true at the end of from
}

// NewReader reads the header of a history. Next then returns its records.
func NewReader(from io.Reader) (*Reader, error) {
	r := &Reader{from: from}
	return r, r.decode(r.dec.Header)
}

// Next reads the next record into rec. It returns io.EOF after the last complete record, even if an
// incomplete one follows, as happens when the writer is killed.
func (r *Reader) Next(rec *history.Record) error {
	return r.decode(func(b []byte) ([]byte, error) { return r.dec.Next(b, rec) })
}

// decode reads data until one succeeds.
func (r *Reader) decode(one func([]byte) ([]byte, error)) error {
	for {
		rest, err := one(r.buf)
		switch {
		case err == nil:
			r.buf = rest
			return nil
		case !errors.Is(err, history.ErrCut):
			return err
		case r.done:
			return io.EOF
		}
		if err := r.fill(); err != nil {
			return err
		}
	}
}

func (r *Reader) fill() error {
	const chunk = 64 << 10
	buf := make([]byte, len(r.buf), 2*len(r.buf)+chunk)
	copy(buf, r.buf)
	n, err := r.from.Read(buf[len(buf):cap(buf)])
	r.buf = buf[:len(buf)+n]
	if errors.Is(err, io.EOF) {
		r.done = true
		err = nil
	}
	return err
}

// Each calls do with every record of a file, and stops at the first error. The record is
// reused between calls.
func Each(path string, do func(*history.Record) error) error {
	f, err := os.Open(path)
	if err != nil {
		return disk.Explain(path, err)
	}
	defer f.Close()
	r, err := NewReader(f)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	var rec history.Record
	for err == nil {
		if err = r.Next(&rec); err == nil {
			err = do(&rec)
		} else if errors.Is(err, io.EOF) {
			return nil
		}
	}
	return fmt.Errorf("%s: %w", path, err)
}
