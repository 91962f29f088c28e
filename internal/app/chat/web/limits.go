package web

import (
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
)

// Limits of sizes, in bytes.
const (
	maxHeader  = 64 << 10
	maxRequest = 8 * talk.MaxText // JSON needs up to six bytes for one of a text
	maxSearch  = 1000
	maxUpload  = 256 << 20
)

// Limits of connections. WebSockets count only as pages.
const (
	maxConnections = 1000
	maxPerAddress  = 100
	maxPages       = 8 // of one guest
)

const (
	// headerTimeout limits the time to read a request's header.
	headerTimeout = 15 * time.Second
	// idleTimeout closes a connection that makes no progress.
	idleTimeout = 30 * time.Second
	// heartbeatInterval is how often the server sends an empty frame, which the page must answer.
	heartbeatInterval = 8 * time.Second
	// heartbeatTimeout closes the WebSocket of a page that sends nothing.
	heartbeatTimeout = 25 * time.Second
)

// A rateLimit is a token bucket: it allows burst actions immediately, and then one per interval.
type rateLimit struct {
	burst    int
	interval time.Duration
}

func (p rateLimit) limiter() *rate.Limiter { return rate.NewLimiter(rate.Every(p.interval), p.burst) }

// Rate limits. The first two apply to the whole server, and the others to each guest.
var (
	joinRate    = rateLimit{2 * talk.MaxGuests, 2 * time.Second}
	noticeRate  = rateLimit{5, time.Minute}
	renameRate  = rateLimit{5, time.Minute}
	messageRate = rateLimit{60, 500 * time.Millisecond}
	pageRate    = rateLimit{30, time.Second}             // new WebSockets
	queryRate   = rateLimit{100, 100 * time.Millisecond} // history and unread counts
	searchRate  = rateLimit{20, time.Second}
	fetchRate   = rateLimit{300, 100 * time.Millisecond}
	uploadRate  = rateLimit{30, 5 * time.Second}
	volumeRate  = rateLimit{1024, 3 * time.Second} // MiB of uploads
)

// connections counts the open connections of a server.
type connections struct {
	mu        sync.Mutex
	total     int
	byAddress map[string]int
}

func newConnections() *connections { return &connections{byAddress: map[string]int{}} }

// track is the ConnState of an http.Server. It closes a new connection that is over a limit.
func (c *connections) track(conn net.Conn, state http.ConnState) {
	address := hostName(conn.RemoteAddr().String())
	c.mu.Lock()
	defer c.mu.Unlock()
	switch state {
	case http.StateNew:
		c.total++
		c.byAddress[address]++
		if c.total > maxConnections || c.byAddress[address] > maxPerAddress {
			refuseConnection(conn)
		}
	case http.StateHijacked, http.StateClosed:
		c.total--
		c.byAddress[address]--
		if c.byAddress[address] == 0 {
			delete(c.byAddress, address)
		}
	}
}

// refuseConnection closes a new connection. It sends a reason unless that would require a TLS handshake.
func refuseConnection(conn net.Conn) {
	if plain, ok := conn.(*net.TCPConn); ok {
		_, _ = io.WriteString(plain, "HTTP/1.0 503 Service Unavailable\r\n\r\nThis chat has too many connections. Try again soon.\n")
	}
	conn.Close()
}

// An idleTimeoutWriter renews the deadline for each write, so that a slow response continues and only a
// stalled one is cut off. If the deadline cannot be set, the connection is already closed and the write
// fails.
type idleTimeoutWriter struct{ http.ResponseWriter }

func (w idleTimeoutWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w idleTimeoutWriter) extend() {
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(idleTimeout))
}

func (w idleTimeoutWriter) WriteHeader(status int) {
	w.extend()
	w.ResponseWriter.WriteHeader(status)
}

func (w idleTimeoutWriter) Write(b []byte) (int, error) {
	w.extend()
	return w.ResponseWriter.Write(b)
}

// An idleTimeoutReader is like an idleTimeoutWriter for the body of a request.
type idleTimeoutReader struct {
	body    io.Reader
	control *http.ResponseController
}

func (r idleTimeoutReader) Read(b []byte) (int, error) {
	if err := r.control.SetReadDeadline(time.Now().Add(idleTimeout)); err != nil {
		return 0, errInterrupted
	}
	n, err := r.body.Read(b)
	if err != nil && err != io.EOF {
		return n, errInterrupted
	}
	return n, err
}
