package fleet

import (
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// pipeListener accepts unbuffered connections, so a client that does not read blocks the response.
type pipeListener struct {
	net.Listener
	conns chan net.Conn
}

type pipeFrom struct {
	net.Conn
	host byte
}

func (c *pipeFrom) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(10, 0, 0, c.host)} }

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, ok := <-l.conns; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error {
	close(l.conns)
	return nil
}

func (l pipeListener) dial(host byte, sends string) net.Conn {
	client, server := net.Pipe()
	l.conns <- &pipeFrom{server, host}
	if sends != "" {
		check.Must(io.WriteString(client, sends))
	}
	synctest.Wait()
	return client
}

func TestStalledClientsDoNotDelayAScrape(t *testing.T) {
	const request = "GET /metrics HTTP/1.1\r\n\r\n"
	for name, sends := range map[string]string{"silent": "", "half a request": "GET /met", "not reading": request} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := pipeListener{conns: make(chan net.Conn)}
				defer serveMetrics(t.Context(), l, func() []byte { return []byte("page") }, slog.New(slog.DiscardHandler))()
				began := time.Now()
				scrapes := map[string]net.Conn{"an earlier scrape": l.dial(1, request), "a slow request": l.dial(1, "")}
				for range 2 * maxSilent {
					l.dial(2, sends)
				}
				check.Must(io.WriteString(scrapes["a slow request"], request))
				scrapes["a later scrape"] = l.dial(1, request)
				scrapes["a scrape from the same host"] = l.dial(2, request)
				for what, conn := range scrapes {
					response := string(check.Must(io.ReadAll(conn)))
					check.Equal(t, what+" has the page", strings.HasSuffix(response, "page"), true)
				}
				check.Equal(t, "the delay in virtual time", time.Since(began), 0)
			})
		})
	}
}
