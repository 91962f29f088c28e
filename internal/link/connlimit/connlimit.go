// Package connlimit limits the connections of an HTTP/1 server, so that clients without credentials can
// neither exhaust the process's file descriptors nor lock out clients that have them.
//
// A connection is anonymous until one of its requests reaches the handler returned by [Admit], which belongs
// behind the server's authentication. The two kinds have separate limits. A new connection is never refused,
// because it may belong to a user: it replaces the oldest anonymous one of the address that has the most.
package connlimit

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"slices"
	"sync"
)

// Limits are numbers of open connections. All must be positive.
type Limits struct {
	Anonymous  int // connections that have not authenticated yet
	Admitted   int // connections that have, including hijacked ones until their handler returns
	PerAddress int // admitted connections of one IP address, without hijacked ones
}

// A connection is the state of one net.Conn. Its fields are guarded by limiter.mu.
type connection struct {
	limiter *limiter
	conn    net.Conn
	address string
	state   http.ConnState
}

type limiter struct {
	limits Limits

	mu                  sync.Mutex
	anonymous, admitted []*connection // oldest first
}

type contextKey struct{}

// Install applies limits to a server that has not started yet. It sets ConnState and wraps ConnContext.
func Install(server *http.Server, limits Limits) {
	l := &limiter{limits: limits}
	next := server.ConnContext
	server.ConnState = l.setState
	server.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		if next != nil {
			ctx = next(ctx, conn)
		}
		return context.WithValue(ctx, contextKey{}, l.accept(conn))
	}
}

// Admit returns a handler that counts the connection of each request as authenticated, and then calls next.
// At a limit, it closes an idle connection or, if none is idle, responds with status 503. It has no effect
// in a server without [Install].
func Admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, ok := r.Context().Value(contextKey{}).(*connection)
		if !ok {
			next.ServeHTTP(w, r)
			return
		}
		replaced, ok := c.limiter.admit(c)
		replaced.close()
		if !ok {
			w.Header().Set("Connection", "close")
			http.Error(w, "This page has too many connections. Try again soon.", http.StatusServiceUnavailable)
			return
		}
		defer c.limiter.releaseHijacked(c)
		next.ServeHTTP(w, r)
	})
}

// close closes the socket directly, because a TLS connection would first wait to send an alert. c may be nil.
func (c *connection) close() {
	if c == nil {
		return
	}
	conn := c.conn
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	conn.Close()
}

// accept registers a new connection as anonymous.
func (l *limiter) accept(conn net.Conn) *connection {
	address, _, _ := net.SplitHostPort(conn.RemoteAddr().String()) // clients without an IP address share ""
	c := &connection{limiter: l, conn: conn, address: address}
	var replaced *connection
	l.mu.Lock()
	if len(l.anonymous) >= l.limits.Anonymous {
		replaced = oldestOfBusiestAddress(l.anonymous)
		l.remove(replaced)
	}
	l.anonymous = append(l.anonymous, c)
	l.mu.Unlock()
	replaced.close()
	return c
}

func oldestOfBusiestAddress(all []*connection) *connection {
	counts := map[string]int{}
	most := 0
	for _, c := range all {
		counts[c.address]++
		most = max(most, counts[c.address])
	}
	return all[slices.IndexFunc(all, func(c *connection) bool { return counts[c.address] == most })]
}

// admit moves a connection to the admitted ones, and reports whether there is room for it. The caller must
// close replaced, which may be nil.
func (l *limiter) admit(c *connection) (replaced *connection, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.anonymous, c) {
		return nil, slices.Contains(l.admitted, c) // otherwise it has just been replaced
	}
	rivals := slices.DeleteFunc(slices.Clone(l.admitted), func(other *connection) bool {
		return other.address != c.address || other.state == http.StateHijacked
	})
	isFull := len(rivals) >= l.limits.PerAddress
	if !isFull {
		rivals = l.admitted
		isFull = len(rivals) >= l.limits.Admitted
	}
	if isFull {
		i := slices.IndexFunc(rivals, func(other *connection) bool { return other.state == http.StateIdle })
		if i < 0 {
			return nil, false
		}
		replaced = rivals[i]
		l.remove(replaced)
	}
	l.remove(c)
	l.admitted = append(l.admitted, c)
	return replaced, true
}

func (l *limiter) setState(conn net.Conn, state http.ConnState) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, list := range [][]*connection{l.anonymous, l.admitted} {
		i := slices.IndexFunc(list, func(c *connection) bool { return c.conn == conn })
		if i < 0 {
			continue
		}
		list[i].state = state
		if state == http.StateClosed {
			l.remove(list[i])
		}
		return
	}
}

// releaseHijacked forgets a hijacked connection, for which the server never reports StateClosed.
func (l *limiter) releaseHijacked(c *connection) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.state == http.StateHijacked {
		l.remove(c)
	}
}

// remove forgets a connection. The caller must hold mu.
func (l *limiter) remove(c *connection) {
	isSame := func(other *connection) bool { return other == c }
	l.anonymous = slices.DeleteFunc(l.anonymous, isSame)
	l.admitted = slices.DeleteFunc(l.admitted, isSame)
}
