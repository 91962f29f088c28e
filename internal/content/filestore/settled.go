package filestore

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// Settle waits until the current content of all known files is published, including those added by
// Link. It stops waiting for a file that keeps changing after 10 s or, with Config.Snapshot, after
// 2 s by default. After the same time, it stops waiting for changes that began after the call, so it
// also returns in a directory that is never quiet. The error is ctx.Err(), or matches fs.ErrClosed.
func (s *Store) Settle(ctx context.Context) error {
	s.mu.Lock()
	round, isIdle := s.round, s.isIdle
	s.mu.Unlock()
	var allDue time.Time // by then, each change that precedes the call is due, or its file keeps changing
	for ; !isIdle; round = round.next {
		select {
		case <-round.done:
		case <-ctx.Done():
			return ctx.Err()
		case <-s.closed:
			return errClosed
		}
		if allDue.IsZero() {
			allDue = round.began.Add(max(s.settleTimeout(), s.cfg.Quiet))
		}
		if !round.began.Before(allDue) {
			break
		}
		s.mu.Lock()
		isIdle = s.isIdle
		s.mu.Unlock()
	}
	return s.checkOpen()
}

// A publishRound is one pass in which the scanner publishes the changes that were due when it began.
type publishRound struct {
	done  chan struct{} // closed once the other fields are set
	began time.Time
	next  *publishRound
}

func newPublishRound() *publishRound { return &publishRound{done: make(chan struct{})} }

// settleTimeout returns how long Settle waits for changes to end.
func (s *Store) settleTimeout() time.Duration {
	if s.cfg.Snapshot > 0 { // a file that keeps changing is published anyway
		return min(maxUnstableTime, 2*max(s.cfg.Quiet, DefaultQuiet))
	}
	return maxUnstableTime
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
	s.isIdle = false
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

// endRound reports a round to Settle, unless there are names that the scanner has yet to see. isIdle
// means that it waits for no file to stay the same.
func (s *Store) endRound(began time.Time, isIdle bool, changing []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changing = changing
	if len(s.toCheck) > 0 {
		return
	}
	s.isIdle = isIdle
	s.round.began = began
	s.round.next = newPublishRound()
	close(s.round.done)
	s.round = s.round.next
}

// allNames stands for all files in Store.toCheck.
const allNames = "."

// Rescan makes the store examine all files, so that Settle also covers changes that it has not noticed yet.
func (s *Store) Rescan() { s.checkSoon(allNames) }

// Status returns how far the store has come in publishing its files.
func (s *Store) Status() hooks.StoreStatus {
	s.mu.Lock()
	status := hooks.StoreStatus{IsIdle: s.isIdle, Changing: s.changing}
	s.mu.Unlock()
	s.index.mu.Lock()
	defer s.index.mu.Unlock()
	status.Files = s.index.files
	status.Revision = uint64(s.index.rev)
	return status
}
