package content

import (
	"cmp"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// recoverReceipts reports damaged receipts, and rebuilds or completes those that it can. A failure is only logged,
// because an inbox on a full disk must still open.
func (c *Content) recoverReceipts(receipts *fileguard.Receipts) {
	receipts.Damage().Report(c.log, "if the only receipt for a file was lost, that file is not updated until you remove it")
	names, err := receipts.Recover(c.ctx, formats.Results)
	if err != nil {
		c.log.Warn("cannot recover lost file receipts", "inbox", c.opt.Inbox, "error", err)
	} else if len(names) > 0 {
		c.log.Warn("recovered file receipts that were lost in a power cut", "inbox", c.opt.Inbox, "files", len(names), "first", names[0])
	}
	if c.node.Curve() != nil {
		return
	}
	if err := receipts.ImportOrigins(formats.Publications); err != nil {
		c.log.Warn("cannot copy the senders of files into their receipts, so other senders may replace them", "inbox", c.opt.Inbox, "error", err)
	}
}

// senders records which sender delivered each file in an inbox.
type senders struct {
	*fileguard.Receipts
	secure bool // a sender is a key, which no other node can use

	mu      sync.Mutex
	present map[string]bool // guarded by mu; senders that are connected
	// others contains, by name, the sender for which a file has last counted as delivered, unless that is
	// its owner. It is guarded by mu.
	others map[string]string
}

// noteDelivery records for which sender a file has counted as delivered.
func (s *senders) noteDelivery(name, sender string) {
	isOwner := s.Get(name).Sender == sender
	s.mu.Lock()
	defer s.mu.Unlock()
	if isOwner {
		delete(s.others, name)
	} else {
		s.others[name] = sender
	}
}

// lastDelivery returns the receipt of a file with the sender of noteDelivery.
func (s *senders) lastDelivery(name string) fileguard.Receipt {
	r := s.Get(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	r.Sender = cmp.Or(s.others[name], r.Sender)
	return r
}

// setPresent sets the connected senders.
func (s *senders) setPresent(present map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.present = present
}

// isPresent reports whether a sender is connected.
func (s *senders) isPresent(sender string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.present[sender]
}
