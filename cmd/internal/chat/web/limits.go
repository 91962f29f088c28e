package web

import (
	"io"
	"net/http"
	"time"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/link/connlimit"
)

// Limits of sizes, in bytes.
const (
	maxHeader  = 64 << 10
	maxRequest = 8 * talk.MaxText // JSON needs up to six bytes for each byte of text
	maxSearch  = 1000
)

// maxSearchWords limits the words of a search, each of which costs a pass over the history.
const maxSearchWords = 32

// connectionLimits apply to the whole server.
var connectionLimits = connlimit.Limits{Anonymous: 256, Admitted: 1000, PerAddress: 100}

// Limits of what one guest may have in progress.
const (
	maxPages        = 8 // WebSockets
	maxRefusedPages = 2 // further WebSockets that are being told why they are refused
	maxAnnouncing   = 2 // lists of files, each of up to maxAnnouncement bytes
)

// slots limit concurrency to their capacity.
type slots chan struct{}

// take occupies a slot, and reports whether one was free.
func (s slots) take() bool {
	select {
	case s <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s slots) release() { <-s }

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
	deviceRate  = rateLimit{20, 3 * time.Second} // new device links and revocations
	messageRate = rateLimit{60, 500 * time.Millisecond}
	pageRate    = rateLimit{30, time.Second}             // new WebSockets
	queryRate   = rateLimit{100, 100 * time.Millisecond} // history and unread counts
	searchRate  = rateLimit{20, time.Second}
	fetchRate   = rateLimit{talk.MaxBatch + 200, 50 * time.Millisecond} // files and thumbnails
	archiveRate = rateLimit{20, 5 * time.Second}                        // requests for all files of a batch
	uploadRate  = rateLimit{60, 2 * time.Second}                        // transfers, each with any number of files
	fileRate    = rateLimit{2 * talk.MaxBatch, 500 * time.Millisecond}  // uploaded files
	volumeRate  = rateLimit{4 * volumeUnits, time.Millisecond}          // four of the largest uploads, renewed in 70 minutes
)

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
