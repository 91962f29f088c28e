package attachments

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/zyre"
)

// Limits of the concurrent downloads into the store. Further ones wait.
const (
	maxDownloads       = 16
	maxSenderDownloads = 8 // so that a sender whose files arrive slowly cannot delay everybody else's
)

// A Budget identifies whom a download is charged to: a key, or a node in an open mesh. The zero value stands
// for all senders who are offline, because anybody can invent such a sender in the history.
type Budget struct {
	Key  curve.Key
	Node zyre.ID
}

func (b Budget) owner() fairshare.Owner { return fairshare.Owner(append(b.Key[:], b.Node[:]...)) }

// downloadSlots count the running downloads.
type downloadSlots struct {
	mu      sync.Mutex
	running fairshare.Ledger
	freed   clock.Signal // broadcast by release
}

// acquire waits for a slot until ctx ends.
func (s *downloadSlots) acquire(ctx context.Context, sender Budget) error {
	for {
		s.mu.Lock()
		isFree := s.running.Total() < maxDownloads && s.running.Held(sender.owner()) < maxSenderDownloads
		if isFree {
			s.running.Add(sender.owner(), 1)
		}
		freed := s.freed.Next()
		s.mu.Unlock()
		if isFree {
			return nil
		}
		select {
		case <-freed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *downloadSlots) release(sender Budget) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running.Add(sender.owner(), -1)
	s.freed.Broadcast()
}
