package dirstore

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/clock"
)

// Settle waits until the current content of all known files is published, including those added by
// Link. It stops waiting for a file that keeps changing after 10 s or, with Config.Snapshot, after
// 2 s by default. The error is ctx.Err(), or matches fs.ErrClosed.
func (s *Store) Settle(ctx context.Context) error {
	for {
		s.mu.Lock()
		idle, isIdle := s.idle, s.isIdle
		s.mu.Unlock()
		if isIdle {
			return s.checkOpen()
		}
		select {
		case <-idle:
		case <-ctx.Done():
			return ctx.Err()
		case <-s.closed:
			return errClosed
		}
	}
}

// checkSoon asks the scanner to check a name.
func (s *Store) checkSoon(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requestCheck(name, nil)
}

// requestCheck is like checkSoon. hashed is the result of hashSmall, or nil. The caller must hold mu.
func (s *Store) requestCheck(name string, hashed *record) {
	s.toCheck[name] = hashed
	s.setIdle(false)
	clock.Wake(s.wake)
}

// takeToCheck returns the names to check, and separately those that come with a record.
func (s *Store) takeToCheck() (names []string, hashed []*record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, r := range s.toCheck {
		if r == nil {
			names = append(names, name)
		} else {
			hashed = append(hashed, r)
		}
	}
	s.toCheck = map[string]*record{}
	return names, hashed
}

// settled records whether the scanner waits for files to stay the same.
func (s *Store) settled(nothing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setIdle(nothing && len(s.toCheck) == 0)
}

// setIdle sets isIdle. The caller must hold mu.
func (s *Store) setIdle(is bool) {
	switch {
	case is == s.isIdle:
	case is:
		close(s.idle)
	default:
		s.idle = make(chan struct{})
	}
	s.isIdle = is
}
