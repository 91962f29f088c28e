package link

import (
	"errors"
	"sync/atomic"
)

// ListenerStats counts the outcomes of connections to a Listener.
type ListenerStats struct {
	HalfOpen int // connections with a handshake in progress
	Conns    int // accepted and open now

	Accepted uint64 // finished their handshake
	// Refused, by reason:
	Full         uint64 // above Limits.Conns or ConnsPerAddr
	PushedOut    uint64 // evicted during the handshake by newer connections: HalfOpen, HalfOpenPerAddr
	TimedOut     uint64 // silent or slow: Limits.Handshake
	BadGreeting  uint64 // not ZMTP, or too old a version
	BadMechanism uint64 // another security mechanism
	BadMetadata  uint64 // malformed or oversized commands
	BadSocket    uint64 // a socket type that is not accepted
	BadIdentity  uint64 // refused by Config.CheckIdentity
	BadKey       uint64 // failed to authenticate, or does not know our key
	Unauthorized uint64 // refused by Curve.Authorize
	HungUp       uint64 // closed or reset by the peer
	AcceptErrors uint64 // errors of the operating system, such as too many open files
}

// Refused returns the number of connections that were not accepted.
func (s ListenerStats) Refused() uint64 {
	return s.Full + s.PushedOut + s.TimedOut + s.BadGreeting + s.BadMechanism +
		s.BadMetadata + s.BadSocket + s.BadIdentity + s.BadKey + s.Unauthorized + s.HungUp
}

// counts are the counters of ListenerStats.
type counts struct {
	accepted, full, evicted, timedOut                        atomic.Uint64
	badGreeting, badMechanism, badMetadata, badSocket, badID atomic.Uint64
	badKey, unauthorized, disconnected, acceptErrors         atomic.Uint64
}

// refuse counts a handshake that failed.
func (c *counts) refuse(err error, evicted bool) {
	switch {
	case evicted:
		c.evicted.Add(1)
	case errors.Is(err, ErrTimeout):
		c.timedOut.Add(1)
	case errors.Is(err, ErrGreeting):
		c.badGreeting.Add(1)
	case errors.Is(err, ErrMechanism):
		c.badMechanism.Add(1)
	case errors.Is(err, ErrSocketType):
		c.badSocket.Add(1)
	case errors.Is(err, ErrIdentity):
		c.badID.Add(1)
	case errors.Is(err, ErrSecurity):
		c.badKey.Add(1)
	case errors.Is(err, ErrUnauthorized):
		c.unauthorized.Add(1)
	case errors.Is(err, ErrMetadata), errors.Is(err, ErrProtocol), errors.Is(err, ErrTooLarge):
		c.badMetadata.Add(1)
	default:
		c.disconnected.Add(1)
	}
}

// Stats returns the counters so far.
func (l *Listener) Stats() ListenerStats {
	halfOpen, conns := l.admission.present()
	c := &l.counts
	return ListenerStats{
		HalfOpen:     halfOpen,
		Conns:        conns,
		Accepted:     c.accepted.Load(),
		Full:         c.full.Load(),
		PushedOut:    c.evicted.Load(),
		TimedOut:     c.timedOut.Load(),
		BadGreeting:  c.badGreeting.Load(),
		BadMechanism: c.badMechanism.Load(),
		BadMetadata:  c.badMetadata.Load(),
		BadSocket:    c.badSocket.Load(),
		BadIdentity:  c.badID.Load(),
		BadKey:       c.badKey.Load(),
		Unauthorized: c.unauthorized.Load(),
		HungUp:       c.disconnected.Load(),
		AcceptErrors: c.acceptErrors.Load(),
	}
}
