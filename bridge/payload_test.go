package bridge_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// numbered returns data in which no piece equals another.
func numbered(size int) []byte {
	data := make([]byte, size)
	for at := 0; at+4 <= size; at += 256 {
		binary.BigEndian.PutUint32(data[at:], uint32(at))
	}
	return data
}

// sized answers with as many bytes as the request names, or fails with the request as its text.
func sized(_ context.Context, r *service.Request) ([]byte, error) {
	size, err := strconv.Atoi(string(r.Body))
	if err != nil {
		return nil, service.Fail(418, string(r.Body))
	}
	return numbered(size), nil
}

func TestCallsWithinMaxPayload(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{1 << 10, 64 << 10, 1 << 20} {
		t.Run(strconv.Itoa(limit), func(t *testing.T) {
			t.Parallel()
			hub := startServerWith(t, serverOptions(server.RANDOM_PORT, int32(limit)))
			_, importer := startOffices(t, hub, sized)
			ctx := meshtest.Context(t)
			for _, size := range []int{0, limit - 100, limit, limit + 1, 150_000, 300_000 + limit} {
				if answer, err := importer.Call(ctx, "print", []byte(strconv.Itoa(size))); !bytes.Equal(answer, numbered(size)) || err != nil {
					t.Errorf("got %d of %d bytes, %v", len(answer), size, err)
				}
			}
			const headers = 300
			for size, code := range map[int]int{limit - headers: 418, limit: 413} {
				if _, err := importer.Call(ctx, "print", bytes.Repeat([]byte("x"), size)); codeOf(err) != code {
					t.Errorf("a request of %d bytes: got %.100v, want code %d", size, err, code)
				}
			}
			nc := connectNATS(t, hub.ClientURL())
			for size, code := range map[int]string{limit: "", limit + 1: "413"} {
				m := check.Must(nc.RequestWithContext(ctx, "zyre.-.call.print", []byte(strconv.Itoa(size))))
				if got := m.Header.Get("Nats-Service-Error-Code"); got != code || code == "" && len(m.Data) != size {
					t.Errorf("a NATS program got %d of %d bytes and the code %q, want %q", len(m.Data), size, got, code)
				}
			}
		})
	}
}

// lowerMaxPayload reloads a server, which does not tell its clients.
func lowerMaxPayload(t *testing.T, hub *server.Server) {
	t.Helper()
	if err := hub.ReloadOptions(serverOptions(hub.Addr().(*net.TCPAddr).Port, 16<<10)); err != nil {
		t.Fatal(err)
	}
}

// The server closes the connection for a piece over its new limit, and the client stops reconnecting.
func TestCallsOutlastALoweredMaxPayload(t *testing.T) {
	long.Only(t)
	t.Parallel()
	hub := startServer(t, 0)
	_, importer := startOffices(t, hub, sized)
	lowerMaxPayload(t, hub)
	ctx := meshtest.Context(t)
	if answer, err := importer.Call(ctx, "print", []byte("150000")); codeOf(err) != 502 {
		t.Errorf("got %d bytes, %v, want a doubt", len(answer), err)
	}
	if answer, err := importer.Call(ctx, "print", []byte("150000")); !bytes.Equal(answer, numbered(150_000)) {
		t.Errorf("afterwards: got %d bytes, %v", len(answer), err)
	}
}

func TestShoutsOutlastALoweredMaxPayload(t *testing.T) {
	long.Only(t)
	t.Parallel()
	hub := startServer(t, 0)
	var closed atomic.Bool
	own := nats.ClosedHandler(func(*nats.Conn) { closed.Store(true) })
	a := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "a", Groups: []string{"CHAT"}, Options: []nats.Option{own}})
	b := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "b", Groups: []string{"CHAT"}})
	b.listen(t)
	zyretest.Wait(t, func() bool { return a.acts() && b.acts() }, "no bridge acts")
	largest := strings.Repeat("x", 1<<20-200)
	a.say(t, largest+largest)
	a.say(t, largest)
	zyretest.Wait(t, func() bool { return b.count() == 1 }, "a shout near the limit does not cross")
	lowerMaxPayload(t, hub)
	a.say(t, largest[:100_000])
	a.say(t, "afterwards")
	zyretest.Wait(t, func() bool { return b.count() >= 2 }, "nothing crosses after the server has closed the connection")
	if got := b.all(); !slices.Equal(got, []string{"a/a: " + largest, "a/a: afterwards"}) {
		t.Errorf("got %.20q", got)
	}
	zyretest.Wait(t, closed.Load, "the handler in the options was not called")
}
