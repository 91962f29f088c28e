package bridge

import (
	"bufio"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

type fixedDialer struct{ conn net.Conn }

func (d fixedDialer) Dial(_, _ string) (net.Conn, error) { return d.conn, nil }

func TestAFullUplinkDoesNotBlockTheClient(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, _ *zyretest.LAN) {
		pipe, server := net.Pipe()
		go func() {
			io.WriteString(server, "INFO {\"max_payload\":1048576}\r\n")
			bufio.NewReader(server).ReadString('\n')
			io.WriteString(server, "PONG\r\n")
		}()
		s := &session{conn: newServerConn(pipe, newUplink())}
		s.nc = check.Must(nats.Connect(nats.DefaultURL, nats.SetCustomDialer(fixedDialer{s.conn})))
		defer s.nc.Close()
		const count = 80
		var published atomic.Int32
		go func() {
			m := &calls.Message{Subject: "large", Data: make([]byte, 1_000_000)}
			for published.Load() < count && s.publish(m, 1<<20) == nil {
				published.Add(1)
			}
		}()
		time.Sleep(time.Second)
		check.Equal(t, "the publisher waits", published.Load() < count, true)
		check.Equal(t, "the client responds", s.isAlive(), true)
		go io.Copy(io.Discard, server)
		time.Sleep(time.Second)
		check.Equal(t, "published once the server reads", published.Load(), count)
	})
}
