package transfer

import (
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxSenders limits the publishers that a senders follows. Further ones are ignored.
const maxSenders = 10_000

// senders follows the publishers that have sent files. One that has left without a goodbye may have had
// more, even if no file is incomplete. The zero value is empty, and it is safe for concurrent use.
type senders struct {
	mu   sync.Mutex
	byID map[zyre.ID]*sender // guarded by mu
}

type sender struct {
	name    string
	hasLeft bool // without a goodbye
}

// noteFile records the publisher of a file.
func (s *senders) noteFile(ev *content.Event) {
	isData := ev.Kind == content.Progress || ev.Kind == content.Delivered
	s.mu.Lock()
	defer s.mu.Unlock()
	if !isData || s.byID[ev.Peer] != nil || len(s.byID) >= maxSenders {
		return
	}
	if s.byID == nil {
		s.byID = map[zyre.ID]*sender{}
	}
	s.byID[ev.Peer] = &sender{name: ev.Name}
}

// notePeer is a zyre.Observer.Event.
func (s *senders) notePeer(ev *zyre.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch known := s.byID[ev.Peer]; {
	case ev.Kind == zyre.Enter:
		for id, old := range s.byID {
			if old.hasLeft && (id == ev.Peer || old.name == ev.Name) { // It has reconnected or restarted.
				delete(s.byID, id)
			}
		}
	case known == nil || ev.Kind != zyre.Exit:
	case ev.Reason == zyre.ReasonGoodbye || ev.Reason == zyre.ReasonRevoked:
		delete(s.byID, ev.Peer)
	default:
		known.hasLeft = true
	}
}

// err returns an error that lists the publishers that have left without a goodbye, or that are among the
// node's peers but do not answer.
func (s *senders) err(peers []zyre.Peer) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var names []string
	for id, known := range s.byID {
		if known.hasLeft {
			names = append(names, console.NameWithID(known.name, id))
		}
	}
	for _, p := range peers {
		if known := s.byID[p.ID]; known != nil && !known.hasLeft && p.State != zyre.Ready {
			names = append(names, console.NameWithID(known.name, p.ID))
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return fmt.Errorf("files may be missing: lost contact with %s; check the publisher and the network, and run the command again to resume", ShortList(names))
}
