//go:build long

package soak

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

const natsAddress = "hub:4222"

// natsHub is the program of a NATS server. The server has no listener: each virtual connection
// is copied to a connection within the process.
func natsHub(ctx context.Context, _ string) error {
	s := check.Must(server.NewServer(&server.Options{DontListen: true, NoSigs: true, NoLog: true, NoSystemAccount: true}))
	s.Start()
	defer s.Shutdown()
	listener := check.Must(check.Must(virtual.Choose(ctx, nil)).Listen("tcp", natsAddress))
	context.AfterFunc(ctx, func() { listener.Close() })
	for {
		outer, err := listener.Accept()
		if err != nil {
			return err
		}
		inner := check.Must(s.InProcessConn())
		go forward(inner, outer)
		go forward(outer, inner)
	}
}

// forward copies from one connection to another, and never makes the writer wait: NATS holds a
// mutex while it writes, which would stop virtual time.
func forward(to io.WriteCloser, from io.Reader) {
	queue := make(chan []byte, 1<<16)
	defer close(queue)
	go func() {
		defer to.Close()
		for data := range queue {
			to.Write(data)
		}
	}()
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if err != nil {
			return
		}
		queue <- slices.Clone(buf[:n])
	}
}

// natsDialer lets a NATS client connect without waiting, because the client also holds its mutex
// while it connects. The dial and the server's INFO take their time in the background, and the
// client's next attempt gets that connection. Only the PONG that ends the handshake comes early.
type natsDialer struct {
	network     zyre.Network
	connections *atomic.Int32 // counts the connections that it returns
	attempt     chan net.Conn // nil unless a dial is in progress; it yields nil after an error
}

func (d *natsDialer) Dial(_, _ string) (net.Conn, error) {
	if d.attempt == nil {
		attempt := make(chan net.Conn, 1)
		d.attempt = attempt
		go func() { attempt <- d.connect() }()
	}
	select {
	case conn := <-d.attempt:
		d.attempt = nil
		if conn != nil {
			d.connections.Add(1)
			return conn, nil
		}
	default:
	}
	return nil, errors.New("not connected yet")
}

func (d *natsDialer) connect() net.Conn {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	conn, err := d.network.Dial(ctx, "tcp", natsAddress)
	if err != nil {
		return nil
	}
	conn.(interface{ SetLinger(int) error }).SetLinger(0) // like the dialer of the bridge
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	lines := bufio.NewReader(conn)
	info, err := lines.ReadString('\n')
	if err != nil {
		conn.Close()
		return nil
	}
	return &natsConn{Conn: conn, in: io.MultiReader(
		strings.NewReader(info), strings.NewReader("PONG\r\n"), skipLine{lines}, lines,
	)}
}

// skipLine drops the next line, and reads as empty.
type skipLine struct{ lines *bufio.Reader }

func (s skipLine) Read([]byte) (int, error) {
	s.lines.ReadString('\n')
	return 0, io.EOF
}

// natsConn is the client's end.
type natsConn struct {
	net.Conn
	in io.Reader
}

func (c *natsConn) Read(b []byte) (int, error) { return c.in.Read(b) }
