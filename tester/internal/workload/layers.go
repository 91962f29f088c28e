package workload

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

// name is the name of the lease, the map, its key and the file.
const name = "workload"

func (s *Station) vote() error {
	voter, err := lease.Vote(s.mesh, name, filepath.Join(s.dir, "vote"))
	if err == nil {
		s.closers = append(s.closers, voter.Close)
	}
	return err
}

func (s *Station) hold(ctx context.Context) error {
	l, err := lease.Open(s.mesh, name, lease.Options{Voters: []zyre.ID{s.server.ID}})
	if err != nil {
		return err
	}
	s.closers = append(s.closers, l.Close)
	term, err := l.Hold(ctx)
	if err == nil {
		s.term = term.Context()
	}
	return err
}

func (s *Station) keep(ctx context.Context, length time.Duration) error {
	if s.term == nil {
		return errors.New("the lease was never held")
	}
	select {
	case <-time.After(length):
	case <-s.term.Done():
	case <-ctx.Done():
	}
	if s.term.Err() != nil {
		return errors.New("the lease was lost")
	}
	return ctx.Err()
}

func (s *Station) useMap(ctx context.Context, step Step, size int) error {
	m, err := shared.Open(ctx, s.mesh, name, shared.Options{})
	if err != nil {
		return err
	}
	s.closers = append(s.closers, m.Close)
	if step == SetValue {
		return m.Set(ctx, name, make([]byte, size))
	}
	entry, _ := m.Get(name)
	return checkSize(int64(len(entry.Value)), size)
}

func (s *Station) acceptFiles() error {
	files, err := content.Attach(s.node, content.Options{Inbox: s.dir, Notify: func(ev content.Event) {
		if ev.Kind == content.Delivered {
			s.files.Add(ev.File.Size)
		}
	}})
	if err == nil {
		s.closers = append(s.closers, files.Close)
	}
	return err
}

func (s *Station) publish(size int) error {
	files, err := content.Attach(s.node, content.Options{})
	if err != nil {
		return err
	}
	s.closers = append(s.closers, files.Close)
	return files.PublishReader(io.LimitReader(rand.Reader, int64(size)), name)
}
