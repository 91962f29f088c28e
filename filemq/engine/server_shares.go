package engine

import "github.com/zyremesh/go-zyre/internal/base/fairshare"

// maxQueuedBytes limits how far the server reads ahead for all clients together, unless
// Limits.QueueBytes is larger.
const maxQueuedBytes = 256 << 20

// serverShares counts what the clients of each key or address use.
type serverShares struct {
	clients fairshare.Ledger
	cached  fairshare.Ledger // in units of cacheCost
	queued  fairshare.Ledger // bytes
}

// makeRoom disconnects the newest client of the owner that has the most, if that has at least two
// more than newcomer. It reports whether it did.
func (s *Server) makeRoom(newcomer fairshare.Owner, fx *Effects) bool {
	var victim *client
	most := s.shares.clients.Held(newcomer) + 2
	for _, c := range s.clients {
		if held := s.shares.clients.Held(c.owner); held >= most {
			victim = c
			most = held
		}
	}
	if victim == nil {
		return false
	}
	const reason = "too many clients"
	fx.note("client disconnected: Limits.Clients is reached, and its key or address has the most", victim.name())
	fx.Closes = append(fx.Closes, Close{Link: victim.link, Reason: reason})
	s.remove(victim, reason, fx)
	return true
}

// countQueued changes the number of bytes that are queued for a client.
func (s *Server) countQueued(c *client, bytes int) {
	c.queued += bytes
	s.shares.queued.Add(c.owner, int64(bytes))
}

// hasQueueRoom reports whether another message may be queued for a client. An empty queue always has
// room, so every client that reads makes progress.
func (s *Server) hasQueueRoom(c *client) bool {
	if c.queued == 0 {
		return true
	}
	total := max(maxQueuedBytes, int64(s.cfg.Limits.QueueBytes))
	return c.queued < s.cfg.Limits.QueueBytes && s.shares.queued.Room(c.owner, total) > 0
}
