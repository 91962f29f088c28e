package web

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// ticketLifetime is how long a one-time link is valid.
	ticketLifetime = 10 * time.Minute
	// maxTickets limits the unused one-time links of a server. A new one replaces the oldest. Each seat has at
	// most one device link, so guests cannot displace each other's.
	maxTickets = 2 * talk.MaxGuests
)

// A ticket is the secret of a one-time link.
type ticket struct {
	code    string
	seat    *talk.Seat
	issuer  context.Context // the access of the browser that asked for the link
	expires time.Time
}

// isVoid reports whether the ticket has expired, or its issuer has lost the seat. It also checks the wall
// clock, because the monotonic one stops while a laptop is suspended.
func (t ticket) isVoid() bool {
	now := time.Now()
	return t.issuer.Err() != nil || !now.Before(t.expires) || !now.Round(0).Before(t.expires)
}

// tickets holds the unused one-time links of a server, in memory only.
type tickets struct {
	mu     sync.Mutex
	unused []ticket // oldest first
}

// withCode matches the ticket with a code.
func withCode(code string) func(ticket) bool {
	return func(t ticket) bool { return hmac.Equal([]byte(t.code), []byte(code)) }
}

// issue returns the code of a new ticket for a seat.
func (ts *tickets) issue(issuer context.Context, seat *talk.Seat) string {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	t := ticket{code: rand.Text(), seat: seat, issuer: issuer, expires: time.Now().Add(ticketLifetime)}
	ts.unused = append(ts.unused[max(0, len(ts.unused)+1-maxTickets):], t)
	return t.code
}

// cancel invalidates the tickets of a seat.
func (ts *tickets) cancel(seat *talk.Seat) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.unused = slices.DeleteFunc(ts.unused, func(t ticket) bool { return t.seat == seat })
}

// find returns a valid ticket that matches, without using it.
func (ts *tickets) find(matches func(ticket) bool) (ticket, bool) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if i := ts.index(matches); i >= 0 {
		return ts.unused[i], true
	}
	return ticket{}, false
}

// redeem is like find, but succeeds only once for each ticket.
func (ts *tickets) redeem(matches func(ticket) bool) (ticket, bool) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	i := ts.index(matches)
	if i < 0 {
		return ticket{}, false
	}
	t := ts.unused[i]
	ts.unused = slices.Delete(ts.unused, i, i+1)
	return t, true
}

// index drops void tickets, and returns the index of one that matches, or -1. The caller must hold mu.
func (ts *tickets) index(matches func(ticket) bool) int {
	ts.unused = slices.DeleteFunc(ts.unused, ticket.isVoid)
	return slices.IndexFunc(ts.unused, matches)
}
