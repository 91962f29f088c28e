package zyre

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// rosterFetchTimeout ends an attempt even if it makes progress, because a stranger sets its pace, and only a
// few attempts may run concurrently.
const rosterFetchTimeout = 5 * time.Minute

// rosterFetcher is a roster that can be updated from a node that it does not list.
type rosterFetcher interface {
	// BeginFetch returns the credentials of a dial that only fetches the server's roster, and a function to
	// call after that dial. It returns nil if no attempt is due.
	BeginFetch(server curve.Key, at zre.Endpoint) (_ link.Credentials, end func())
}

// fetchRoster lets a leaf ask a node with an unlisted key for a newer roster. That node cannot present it,
// because nobody dials a leaf. The fetch runs in the background, so that a stranger delays no other dial, and
// the engine's next attempt succeeds if it has. The caller must be counted in n.life.work.
func (n *Node) fetchRoster(d *mailboxDial) {
	list, hasRoster := n.auth.list.(rosterFetcher)
	if !n.isLeaf || !hasRoster {
		return
	}
	for _, at := range d.Endpoints { // Each address has its own budget.
		credentials, end := list.BeginFetch(d.Key, at)
		if credentials == nil {
			continue
		}
		cfg := link.Config{
			Socket: link.Dealer, Limits: n.limits.link(), PeerKey: d.Key, Curve: &link.Curve{Cert: n.auth.cert, Credentials: credentials},
		}
		n.life.work.Go(func() {
			defer end()
			ctx, cancel := context.WithTimeout(n.dials.ctx, rosterFetchTimeout)
			defer cancel()
			_, _ = n.transport.dial(ctx, []zre.Endpoint{at}, cfg) // It yields no connection: credentials gets the result.
		})
	}
}
