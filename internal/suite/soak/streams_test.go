//go:build long

package soak

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"time"
)

// streams checks that, while the world is calm, every stream between two members echoes its data, and
// that WhoIs names a member for each stream that a listener accepts.
type streams struct {
	echoed int
}

const echoPort = ":7"

func (l *streams) start(m *member) error {
	listener, err := m.node.Listen("tcp", echoPort)
	if err != nil {
		return err
	}
	context.AfterFunc(m.ctx, func() { listener.Close() })
	m.work.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			m.work.Go(func() { serveEcho(m, conn) })
		}
	})
	m.every(4, func(rng *rand.Rand, n int) {
		var wasCalm bool
		m.locked(func() { wasCalm = m.calm })
		data := bytes.Repeat(fmt.Appendln(nil, m.run, n), 1+rng.IntN(2000))
		err := callEcho(m, rng.IntN(len(m.members)), data)
		m.note(func() {
			if err == nil {
				l.echoed++
			} else if wasCalm {
				m.broken("%s: %v", m.run, err)
			}
		})
	})
	return nil
}

func serveEcho(m *member, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(m.ctx, func() { conn.Close() })()
	peer, _, isKnown := m.node.WhoIs(conn.RemoteAddr().String())
	if !isKnown || int(peer.ID[0]) >= len(m.members) {
		m.note(func() { m.broken("%s accepts a stream of %q at %s", m.run, peer.Name, conn.RemoteAddr()) })
	}
	io.Copy(conn, conn)
}

func callEcho(m *member, host int, data []byte) error {
	conn, err := m.node.Dial(m.ctx, "tcp", hostID(host).String()+echoPort)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Minute))
	if _, err := conn.Write(data); err != nil {
		return err
	}
	echo := make([]byte, len(data))
	if _, err := io.ReadFull(conn, echo); err != nil {
		return err
	}
	if !bytes.Equal(echo, data) {
		return fmt.Errorf("h%d has changed the data of a stream", host)
	}
	return nil
}

func (l *streams) unsettled(*world) error {
	if l.echoed == 0 {
		return errors.New("no stream has echoed its data")
	}
	return nil
}
