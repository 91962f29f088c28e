package content

import (
	"sync"

	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
)

// sendersName is the file in the inbox with its receipts. No peer can send a file of that name,
// because it begins with a dot.
const sendersName = ".senders"

// senders records which sender delivered each file in an inbox, and decides who may change it.
type senders struct {
	*fileguard.Receipts
	secure bool // a sender is a key, which no other node can use

	mu      sync.Mutex
	present map[string]bool // guarded by mu; senders that are connected
}

// setPresent sets the connected senders.
func (s *senders) setPresent(present map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.present = present
}

// owns reports whether sender may change a file. Without security, a node's name may change on restart,
// so any sender may take over a file whose original sender is not connected.
func (s *senders) owns(name, sender string) bool {
	owner := s.Get(name).Sender
	s.mu.Lock()
	defer s.mu.Unlock()
	return owner == sender || owner != "" && !s.secure && !s.present[owner]
}
