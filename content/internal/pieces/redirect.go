package pieces

import (
	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/internal/link/loopback"
)

// splitHolders separates the holders that s has named into those that may be dialed and the others.
// Only a source on this host may name a loopback address.
func (s *source) splitHolders(holders []swarm.Holder) (usable, refused []swarm.Holder) {
	remote := s.conn.Remote().Addr()
	if loopback.Is(remote) || remote == s.conn.Local().Addr() {
		return holders, nil
	}
	for _, h := range holders {
		if loopback.Is(h.Addr.Addr()) {
			refused = append(refused, h)
		} else {
			usable = append(usable, h)
		}
	}
	return usable, refused
}

// handleRedirect handles an ELSEWHERE. It reports the holders that may not be dialed, so that the
// source does not name them again.
func (s *source) handleRedirect(piece int, holders []swarm.Holder) {
	g := s.g
	usable, refused := s.splitHolders(holders)
	g.step(func(fx *swarm.Effects) {
		if !g.fetch.Asked(s.number, piece) {
			return
		}
		for _, h := range refused {
			fx.Losses = append(fx.Losses, swarm.Loss{Source: s.number, Lost: h})
		}
		g.fetch.Elsewhere(g.now(), s.number, piece, usable, fx)
	})
}
