package web

import (
	"bufio"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A pipeUpgrader performs a WebSocket handshake in memory, so that the connection works in virtual time.
type pipeUpgrader struct {
	*httptest.ResponseRecorder
	near, far net.Conn
	accepted  *websocket.Conn
}

func (u *pipeUpgrader) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return u.near, bufio.NewReadWriter(bufio.NewReader(u.near), bufio.NewWriter(u.near)), nil
}

func (u *pipeUpgrader) RoundTrip(r *http.Request) (*http.Response, error) {
	u.accepted = check.Must(websocket.Accept(u, r, nil))
	return &http.Response{StatusCode: u.Code, Header: u.Header(), Body: u.far}, nil
}

// pipeSocket returns a socket without events, and the page's end of its connection.
func pipeSocket(t *testing.T) (*socket, *websocket.Conn) {
	u := &pipeUpgrader{ResponseRecorder: httptest.NewRecorder()}
	u.near, u.far = net.Pipe()
	options := &websocket.DialOptions{HTTPClient: &http.Client{Transport: u}}
	conn, _, err := websocket.Dial(t.Context(), "ws://127.0.0.1/", options) //nolint:bodyclose // conn owns the body
	check.NoError(t, err)
	t.Cleanup(func() {
		conn.CloseNow()
		u.accepted.CloseNow()
	})
	return &socket{guest: new(guest), conn: u.accepted, events: new(talk.Watcher)}, conn
}

func TestHeartbeatsKeepAPageConnectedUntilTheyStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, conn := pipeSocket(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		go func() {
			for range 3 {
				time.Sleep(24 * time.Second)
				if err := conn.Write(ctx, websocket.MessageText, []byte("{}")); err != nil {
					t.Error(err)
				}
			}
		}()
		began := time.Now()
		c.readRequests(ctx)
		check.Equal(t, "connected for", time.Since(began), (3*24+25)*time.Second)
	})
}

func TestHeartbeatsAreSentUntilThePageStopsReading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, conn := pipeSocket(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		began := time.Now()
		go func() {
			for i := range time.Duration(3) {
				_, data, err := conn.Read(ctx)
				check.Equal(t, "error", err, nil)
				check.Equal(t, "heartbeat", string(data), "{}\n")
				check.Equal(t, "sent after", time.Since(began), (i+1)*8*time.Second)
			}
		}()
		c.pushEvents(ctx)
		check.Equal(t, "connected for", time.Since(began), (4*8+30)*time.Second)
	})
}
