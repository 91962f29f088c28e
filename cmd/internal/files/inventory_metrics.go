package files

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/order"
)

const (
	// maxScrapes is the number of connections that are served concurrently.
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
// so it contains neither file names nor any text that a device has chosen.
func fleetMetrics(guard *access.Guard, fleet map[curve.Key]rollout.FleetEntry) []byte {
	const gauge = "# HELP zyre_device_%[1]s %[2]s\n# TYPE zyre_device_%[1]s gauge\n"
	online := fmt.Appendf(nil, gauge, "online", "Whether the member is connected to this recorder.")
	seen := fmt.Appendf(nil, gauge, "last_seen_timestamp_seconds", "When the last message of the member arrived, if that is known.")
	failed := fmt.Appendf(nil, gauge, "failed_installs", "Files for which the install command has failed or could not start.")
	members := guard.Policy().Members()
	order.Sort(members, func(a, b access.Member) int { return cmp.Compare(a.Name, b.Name) })
	for _, member := range members {
		entry := fleet[member.Key]
		labels := fmt.Sprintf(`{device="%s",roles="%s"}`, labelEscaper.Replace(member.Name), labelEscaper.Replace(strings.Join(member.Roles, ",")))
		isOnline := 0
		if entry.Online || member.Key == guard.Self().Key {
			isOnline = 1
		}
		online = fmt.Appendf(online, "zyre_device_online%s %d\n", labels, isOnline)
		if t := entry.Seen.Time(); !t.IsZero() {
			seen = fmt.Appendf(seen, "zyre_device_last_seen_timestamp_seconds%s %d\n", labels, t.Unix())
		}
		if len(entry.Inboxes) > 0 {
			failed = fmt.Appendf(failed, "zyre_device_failed_installs%s %d\n", labels, entry.Failures())
		}
	}
	return bytes.Join([][]byte{online, seen, failed}, nil)
}

// serveMetrics answers HTTP requests with the result of page until stop is called. It does not use
// http.Server, which would make zyre-device much larger.
func serveMetrics(ctx context.Context, listener net.Listener, page func() []byte) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var work sync.WaitGroup
	for range maxScrapes {
		work.Go(func() {
			for {
				conn, err := listener.Accept()
				if err == nil {
					answerScrape(ctx, conn, page)
				} else if errors.Is(err, net.ErrClosed) || clock.Sleep(ctx, acceptRetry) != nil {
					return
				}
			}
		})
	}
	return func() {
		cancel()
		_ = listener.Close() // nothing is written to it
		work.Wait()
	}
}

// answerScrape answers one request, and closes the connection. The client reports any error.
func answerScrape(ctx context.Context, conn net.Conn, page func() []byte) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_ = conn.SetReadDeadline(time.Now().Add(requestTimeout))
	request := textproto.NewReader(bufio.NewReader(io.LimitReader(conn, maxScrapeRequest)))
	line, err := request.ReadLine()
	if err == nil {
		_, err = request.ReadMIMEHeader()
	}
	words := strings.Fields(line)
	if err != nil || len(words) != 3 {
		return
	}
	status := "404 Not Found"
	body := []byte("use GET /metrics\n")
	if path, _, _ := strings.Cut(words[1], "?"); words[0] == "GET" && path == "/metrics" {
		status = "200 OK"
		body = page()
	}
	_ = conn.SetWriteDeadline(time.Now().Add(responseTimeout))
	const response = "HTTP/1.1 %s\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
	_, _ = fmt.Fprintf(conn, response, status, len(body), body)
}
