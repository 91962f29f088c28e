package connlimit

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

type fakeConn struct {
	net.Conn
	ip       string
	isClosed bool
}

func (c *fakeConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(c.ip), Port: 1} }

func (c *fakeConn) Close() error {
	c.isClosed = true
	return nil
}

// A client calls the hooks of a server as net/http would for one connection.
type client struct {
	*fakeConn
	server *http.Server
	ctx    context.Context
}

func newServer(limits Limits) *http.Server {
	server := &http.Server{}
	Install(server, limits)
	return server
}

func connect(server *http.Server, ip string) client {
	conn := &fakeConn{ip: ip}
	c := client{conn, server, server.ConnContext(context.Background(), conn)}
	c.enter(http.StateNew)
	return c
}

func (c client) enter(state http.ConnState) { c.server.ConnState(c.fakeConn, state) }

// request sends an authenticated request, calls during in its handler, and returns the status.
func (c client) request(during func()) int {
	c.enter(http.StateActive)
	w := httptest.NewRecorder()
	handler := Admit(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		during()
		w.WriteHeader(http.StatusNoContent)
	}))
	handler.ServeHTTP(w, httptest.NewRequestWithContext(c.ctx, http.MethodGet, "/", nil))
	return w.Code
}

func (c client) want(t *testing.T, status int) client {
	t.Helper()
	if got := c.request(func() {}); got != status {
		t.Errorf("status %d, want %d", got, status)
	}
	return c
}

func wantClosed(t *testing.T, want string, clients ...client) {
	t.Helper()
	got := ""
	for _, c := range clients {
		got += map[bool]string{true: "x", false: "-"}[c.isClosed]
	}
	if got != want {
		t.Errorf("closed connections: %s, want %s", got, want)
	}
}

const ipA, ipB, ipC = "127.0.0.1", "127.0.0.2", "127.0.0.3"

func TestANewConnectionReplacesTheOldestOfTheBusiestAddress(t *testing.T) {
	s := newServer(Limits{Anonymous: 3, Admitted: 9, PerAddress: 9})
	user := connect(s, ipB).want(t, 204)
	user.enter(http.StateIdle)
	slow, first, second := connect(s, ipA), connect(s, ipB), connect(s, ipB)
	wantClosed(t, "----", user, slow, first, second)
	third := connect(s, ipB)
	wantClosed(t, "--x--", user, slow, first, second, third)
	first.want(t, 503)
	third.enter(http.StateClosed)
	connect(s, ipB).want(t, 204)
	wantClosed(t, "---", user, slow, second)
}

func TestAdmittedConnectionsAreLimited(t *testing.T) {
	s := newServer(Limits{Anonymous: 9, Admitted: 3, PerAddress: 2})
	other := connect(s, ipB).want(t, 204)
	other.enter(http.StateIdle)
	first, second := connect(s, ipA).want(t, 204), connect(s, ipA).want(t, 204)
	first.want(t, 204)
	connect(s, ipA).want(t, 503)
	second.enter(http.StateIdle)
	connect(s, ipA).want(t, 204)
	wantClosed(t, "--x", other, first, second)
	connect(s, ipC).want(t, 204)
	wantClosed(t, "x-", other, first)
	connect(s, ipC).want(t, 503)
	first.enter(http.StateClosed)
	connect(s, ipC).want(t, 204)
}

func TestAHijackedConnectionCountsOnlyTowardTheTotal(t *testing.T) {
	s := newServer(Limits{Anonymous: 9, Admitted: 2, PerAddress: 1})
	socket := connect(s, ipA)
	socket.request(func() {
		socket.enter(http.StateHijacked)
		connect(s, ipA).want(t, 204)
		connect(s, ipB).want(t, 503)
	})
	connect(s, ipB).want(t, 204)
}

func TestTLSConnectionsAreClosedAndContextsAreKept(t *testing.T) {
	type key struct{}
	s := &http.Server{ConnContext: func(ctx context.Context, _ net.Conn) context.Context { return context.WithValue(ctx, key{}, true) }}
	Install(s, Limits{Anonymous: 1, Admitted: 1, PerAddress: 1})
	conn := &fakeConn{ip: ipA}
	s.ConnContext(t.Context(), tls.Server(conn, &tls.Config{}))
	if c := connect(s, ipA); !conn.isClosed || c.ctx.Value(key{}) != true {
		t.Errorf("closed: %v, context: %v", conn.isClosed, c.ctx)
	}
}

func TestAdmitWithoutInstall(t *testing.T) {
	client{&fakeConn{}, newServer(Limits{}), t.Context()}.want(t, 204)
}
