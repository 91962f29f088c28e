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
	// headerTime bounds the header of a request.
	headerTime = 15 * time.Second
	// stallTime is how long a connection may move nothing.
	stallTime = 30 * time.Second
	// beatTime is the interval at which a page is asked for a sign of life.
	beatTime = 8 * time.Second
	// silenceTime is how long a page that gives none counts as here.
	silenceTime = 25 * time.Second
)

// A pace allows burst actions at once, and then one for each interval.
type pace struct {
	burst    int
	interval time.Duration
}

func (p pace) limiter() *rate.Limiter { return rate.NewLimiter(rate.Every(p.interval), p.burst) }

// Limits of rates. All but the first two are for each guest.
var (
	joinRate    = pace{2 * talk.MaxGuests, 2 * time.Second}
	noticeRate  = pace{5, time.Minute}
	renameRate  = pace{5, time.Minute}
	messageRate = pace{60, 500 * time.Millisecond}
	pageRate    = pace{30, time.Second}             // new WebSockets
	queryRate   = pace{100, 100 * time.Millisecond} // history and unread counts
	searchRate  = pace{20, time.Second}
	fetchRate   = pace{300, 100 * time.Millisecond}
	uploadRate  = pace{30, 5 * time.Second}
	volumeRate  = pace{1024, 3 * time.Second} // MiB of uploads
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

// refuseConnection closes a new connection, with a reason if that needs no handshake.
func refuseConnection(conn net.Conn) {
	if plain, ok := conn.(*net.TCPConn); ok {
		_, _ = io.WriteString(plain, "HTTP/1.0 503 Service Unavailable\r\n\r\nThis chat has too many connections. Try again soon.\n")
	}
	conn.Close()
}

// A patientWriter gives each write its own deadline, so that only a stalled answer is cut off. If a
// deadline cannot be set, the connection is closed and the write fails.
type patientWriter struct{ http.ResponseWriter }

func (w patientWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w patientWriter) extend() {
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(stallTime))
}

func (w patientWriter) WriteHeader(status int) {
	w.extend()
	w.ResponseWriter.WriteHeader(status)
}

func (w patientWriter) Write(b []byte) (int, error) {
	w.extend()
	return w.ResponseWriter.Write(b)
}

// A patientReader is like a patientWriter for the body of a request.
type patientReader struct {
	body    io.Reader
	control *http.ResponseController
}

func (r patientReader) Read(b []byte) (int, error) {
	if err := r.control.SetReadDeadline(time.Now().Add(stallTime)); err != nil {
		return 0, errBrokenOff
	}
	n, err := r.body.Read(b)
	if err != nil && err != io.EOF {
		return n, errBrokenOff
	}
	return n, err
}
