package fleet

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

const (
	// maxSilent is the number of connections that may not have sent their request yet.
	maxSilent = 64
	// maxScrapes is the number of responses that are sent concurrently.
	maxScrapes = 16
	// maxScrapeRequest limits the request line and the headers, in bytes.
	maxScrapeRequest = 16 << 10
	// requestTimeout and responseTimeout limit how long a client occupies a connection.
	requestTimeout  = 5 * time.Second
	responseTimeout = time.Minute
	// acceptRetry is the pause after Accept has failed, usually for lack of file descriptors.
	acceptRetry = time.Second
)

var labelEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// fleetMetrics returns the state of each member in the text format of Prometheus. Anyone may read it,
// so it contains neither file names nor any text that a device has chosen. It omits figures that are unknown.
func fleetMetrics(guard *access.Guard, fleet map[curve.Key]Entry, isUnsaved bool) []byte {
	const gauge = "# HELP zyre_%[1]s %[2]s\n# TYPE zyre_%[1]s gauge\n"
	online := fmt.Appendf(nil, gauge, "device_online", "Whether the member is connected to this recorder.")
	seen := fmt.Appendf(nil, gauge, "device_last_seen_timestamp_seconds", "When the last message of the member arrived, if that is known.")
	failed := fmt.Appendf(nil, gauge, "device_failed_installs", "Files that the device has refused, or whose install command has failed.")
	unknown := fmt.Appendf(nil, gauge, "device_unknown", "1 if the device may have failures that this recorder does not know.")
	lagging := fmt.Appendf(nil, gauge, "device_behind", "Whether the device lacks the version of a standing offer, or has fallen back.")
	stopped := fmt.Appendf(nil, gauge, "offer_stopped", "Whether a standing offer has stopped after too many failures.")
	offers := OffersOf(guard.Policy(), fleet)
	stopped = append(stopped, offerMetrics("offer_stopped", guard.Policy(), offers, func(o *Offer) bool { return o.Stopped })...)
	unsaved := fmt.Appendf(nil, gauge, "recorder_unsaved", "Whether this recorder cannot write to its file.")
	unsaved = fmt.Appendf(unsaved, "zyre_recorder_unsaved %d\n", oneIf(isUnsaved))
	members := guard.Policy().Members()
	order.Sort(members, func(a, b access.Member) int { return cmp.Compare(a.Name, b.Name) })
	for _, member := range members {
		entry := fleet[member.Key]
		labels := fmt.Sprintf(`device="%s",roles="%s"`, labelEscaper.Replace(member.Name), labelEscaper.Replace(strings.Join(member.Roles, ",")))
		online = fmt.Appendf(online, "zyre_device_online{%s} %d\n", labels, oneIf(entry.Online || member.Key == guard.Self().Key))
		if t := entry.Seen.Time(); !t.IsZero() {
			seen = fmt.Appendf(seen, "zyre_device_last_seen_timestamp_seconds{%s} %d\n", labels, t.Unix())
		}
		if lag := entry.Compare(member, offers).Lag; lag != engine.UnknownLag {
			lagging = fmt.Appendf(lagging, "zyre_device_behind{%s} %d\n", labels, oneIf(lag == engine.Behind))
		}
		reason := entry.Unknown()
		if reason != "" {
			unknown = fmt.Appendf(unknown, "zyre_device_unknown{%s,reason=\"%s\"} 1\n", labels, reason)
		}
		if n := entry.Failures(); n > 0 || len(entry.Inboxes) > 0 && reason == "" {
			failed = fmt.Appendf(failed, "zyre_device_failed_installs{%s} %d\n", labels, n)
		}
	}
	outdated := fmt.Appendf(nil, gauge, "offer_outdated", "Whether the host of a standing offer has forgotten a publication that a device has.")
	outdated = append(outdated, offerMetrics("offer_outdated", guard.Policy(), offers, func(o *Offer) bool { return o.isOutdated })...)
	return bytes.Join([][]byte{online, seen, failed, unknown, lagging, stopped, outdated, unsaved}, nil)
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

// connections is a limited set of connections. Like package connlimit, which needs http.Server, it never
// refuses a new one or makes it wait.
type connections struct {
	limit int

	mu   sync.Mutex
	open []net.Conn // guarded by mu; oldest first
}

// add adds a connection. At the limit, it closes the oldest one of the host that has the most.
func (c *connections) add(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open = append(c.open, conn)
	if len(c.open) <= c.limit {
		return
	}
	counts := map[string]int{}
	victim, most := 0, 0
	for i := len(c.open) - 1; i >= 0; i-- {
		host, _, _ := net.SplitHostPort(c.open[i].RemoteAddr().String()) // clients without an IP address share ""
		if counts[host]++; counts[host] >= most {
			victim = i
			most = counts[host]
		}
	}
	_ = c.open[victim].Close() // its client reports that
	c.open = slices.Delete(c.open, victim, victim+1)
}

func (c *connections) remove(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.Index(c.open, conn); i >= 0 {
		c.open = slices.Delete(c.open, i, i+1)
	}
}

// metricsServer answers HTTP requests. It does not use http.Server, which would make zyre-device much larger.
type metricsServer struct {
	page      func() []byte
	silent    connections
	scrapes   connections
	rendering sync.Mutex // held while page runs, so that a flood of requests uses one CPU
}

// serveMetrics answers HTTP requests with the result of page until stop is called.
func serveMetrics(ctx context.Context, listener net.Listener, page func() []byte, log *slog.Logger) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	s := &metricsServer{page: page, silent: connections{limit: maxSilent}, scrapes: connections{limit: maxScrapes}}
	var work sync.WaitGroup
	work.Go(func() {
		for hasWarned := false; ; {
			conn, err := listener.Accept()
			if err == nil {
				s.silent.add(conn)
				work.Go(func() { s.answer(ctx, conn) })
				continue
			}
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if !hasWarned {
				hasWarned = true
				log.Warn("cannot accept a connection for the metrics; retrying", "error", ExplainFileLimit(err))
			}
			if clock.Sleep(ctx, acceptRetry) != nil {
				return
			}
		}
	})
	return func() {
		cancel()
		_ = listener.Close() // nothing is written to it
		work.Wait()
	}
}

// answer answers one request, and closes the connection. The client reports any error.
func (s *metricsServer) answer(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_ = conn.SetReadDeadline(time.Now().Add(requestTimeout))
	request := textproto.NewReader(bufio.NewReader(io.LimitReader(conn, maxScrapeRequest)))
	line, err := request.ReadLine()
	if err == nil {
		_, err = request.ReadMIMEHeader()
	}
	s.silent.remove(conn)
	words := strings.Fields(line)
	if err != nil || len(words) != 3 {
		return
	}
	s.scrapes.add(conn)
	defer s.scrapes.remove(conn)
	status := "404 Not Found"
	body := []byte("use GET /metrics\n")
	if path, _, _ := strings.Cut(words[1], "?"); words[0] == "GET" && path == "/metrics" {
		status = "200 OK"
		body = s.render(conn)
	}
	_ = conn.SetWriteDeadline(time.Now().Add(responseTimeout))
	const response = "HTTP/1.1 %s\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
	_, _ = fmt.Fprintf(conn, response, status, len(body), body)
}

// render returns the page, or nil if conn was closed while it waited for its turn.
func (s *metricsServer) render(conn net.Conn) []byte {
	s.rendering.Lock()
	defer s.rendering.Unlock()
	if conn.SetWriteDeadline(time.Time{}) != nil {
		return nil
	}
	return s.page()
}
