package zyre

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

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
	if !n.isLeaf || !hasRoster || len(d.Endpoints) == 0 {
		return
	}
	credentials, end := list.BeginFetch(d.Key, d.Endpoints[0])
	if credentials == nil {
		return
	}
	cfg := link.Config{
		Socket: link.Dealer, Limits: n.limits.link(), PeerKey: d.Key, Curve: &link.Curve{Cert: n.auth.cert, Credentials: credentials},
	}
	n.life.work.Go(func() {
		defer end()
		_, _ = n.transport.dial(n.dials.ctx, d.Endpoints, cfg) // It yields no connection: credentials gets the result.
	})
}
