package filestore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

// maxMemoryBytes limits the total size of the files in a store without a directory.
const maxMemoryBytes = 256 << 20

// inMemory is the state of a file that was delivered to a store without a directory.
var inMemory = fileState{stamp: stamp{size: filemq.Unknown}}

func newMemory() *memstore.Store { return memstore.New(memstore.Options{Bytes: maxMemoryBytes}) }

// createInMemory is Create for a store without a directory.
func (s *Store) createInMemory(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	if err := errors.Join(s.rules.check(want.Path), s.checkOpen()); err != nil {
		return nil, err
	}
	p, err := s.memory.Create(ctx, want)
	if err != nil {
		return nil, explainFull(err)
	}
	return memoryPartial{p, s}, nil
}

// explainFull adds advice to the error for exceeding the memory limit.
func explainFull(err error) error {
	if !errors.Is(err, filemq.ErrFull) {
		return err
	}
	return fmt.Errorf("%w: without a temporary directory, copies are limited to %d MiB of memory: set TMPDIR to a writable directory",
		filemq.ErrFull, maxMemoryBytes>>20)
}

// A memoryPartial is a partial file in an in-memory store.
type memoryPartial struct {
	filemq.Partial
	s *Store
}

// WriteAt implements filemq.Partial.
func (p memoryPartial) WriteAt(b []byte, off int64) (int, error) {
	n, err := p.Partial.WriteAt(b, off)
	return n, explainFull(err)
}

// Commit implements filemq.Partial.
func (p memoryPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	p.s.names.Lock()
	defer p.s.names.Unlock()
	got, err := p.Partial.Commit(ctx, is)
	if err == nil {
		p.s.index.put(&record{entry: got, at: inMemory, exact: true})
	}
	return got, explainFull(err)
}

// deleteInMemory is Delete for a store without a directory.
func (s *Store) deleteInMemory(ctx context.Context, name string, at time.Time) error {
	s.names.Lock()
	defer s.names.Unlock()
	if r := s.index.get(name); r == nil || r.at != inMemory {
		return errors.Join(s.rules.check(name), s.checkOpen())
	}
	s.index.put(&record{entry: filemq.Entry{Path: name, Deleted: true, ModTime: at}})
	s.checkSoon(name) // the file may have hidden a link
	return s.memory.Delete(ctx, name, at)
}
