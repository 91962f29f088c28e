package mqtt

import (
	"net"
	"sync"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/packets"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// fakeBroker lets a test play the broker, packet by packet.
type fakeBroker struct {
	t        *testing.T
	listener net.Listener
	conns    record[*fakeConn]
	accepted int
}

// fakeConn is a connection of a bridge. It answers only pings, and leaves the rest to the test.
type fakeConn struct {
	record[*packets.ControlPacket] // ends with an empty packet
	t                              *testing.T
	conn                           net.Conn
	taken                          int
	pings                          record[time.Time]
}

func newFakeBroker(t *testing.T) *fakeBroker {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check.NoError(t, err)
	f := &fakeBroker{t: t, listener: listener}
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			c := &fakeConn{t: t, conn: conn}
			f.conns.add(c)
			accepting.Go(c.read)
		}
	})
	t.Cleanup(func() {
		listener.Close()
		accepting.Wait()
	})
	return f
}

func (f *fakeBroker) url() string { return f.listener.Addr().String() }

func (c *fakeConn) read() {
	defer c.conn.Close()
	for {
		p, err := packets.ReadPacket(c.conn)
		if err != nil {
			c.add(&packets.ControlPacket{})
			return
		}
		if p.Type == packets.PINGREQ {
			c.pings.add(time.Now())
			packets.NewControlPacket(packets.PINGRESP).WriteTo(c.conn)
			continue
		}
		c.add(p)
		if p.Type == packets.DISCONNECT {
			return
		}
	}
}

// accept answers the next connection.
func (f *fakeBroker) accept(answer packets.Connack) (*fakeConn, *packets.Connect) {
	f.t.Helper()
	f.accepted++
	c := f.conns.await(f.t, f.accepted, func(*fakeConn) bool { return true })
	request := expect[*packets.Connect](c)
	if answer.Properties == nil {
		answer.Properties = &packets.Properties{}
	}
	c.send(&answer)
	return c, request
}

// expect returns the next packet, which must have type P.
func expect[P packets.Packet](c *fakeConn) P {
	c.t.Helper()
	c.taken++
	next := c.await(c.t, c.taken, func(*packets.ControlPacket) bool { return true })
	p, ok := next.Content.(P)
	if !ok {
		c.t.Fatalf("got %v, want %T", next, p)
	}
	return p
}

func (c *fakeConn) send(p packets.Packet) {
	c.t.Helper()
	_, err := p.WriteTo(c.conn)
	check.NoError(c.t, err)
}

// suback answers one subscription for each reason code, and returns their options.
func (c *fakeConn) suback(codes ...byte) (options []packets.SubOptions) {
	c.t.Helper()
	for _, code := range codes {
		p := expect[*packets.Subscribe](c)
		options = append(options, p.Subscriptions...)
		c.send(&packets.Suback{PacketID: p.PacketID, Reasons: []byte{code}, Properties: &packets.Properties{}})
	}
	return options
}

// list answers the requests for a listing, without any marker, and returns the options of its subscription.
func (c *fakeConn) list(reasons ...byte) []packets.SubOptions {
	c.t.Helper()
	subscribe := expect[*packets.Subscribe](c)
	c.send(&packets.Suback{PacketID: subscribe.PacketID, Reasons: reasons, Properties: &packets.Properties{}})
	unsubscribe := expect[*packets.Unsubscribe](c)
	equal(c.t, unsubscribe.Topics, "zyre/bridges/gw", "zyre/bridges/gw/#")
	c.send(&packets.Unsuback{PacketID: unsubscribe.PacketID, Reasons: []byte{0, 0}, Properties: &packets.Properties{}})
	return subscribe.Subscriptions
}

// ack acknowledges the next messages, which must be "TOPIC PAYLOAD".
func (c *fakeConn) ack(messages ...string) {
	c.t.Helper()
	for _, want := range messages {
		c.answer(want, packets.PubackSuccess)
	}
}

func (c *fakeConn) answer(want string, code byte) *packets.Publish {
	c.t.Helper()
	p := expect[*packets.Publish](c)
	equal(c.t, []string{p.Topic + " " + string(p.Payload)}, want)
	c.send(&packets.Puback{PacketID: p.PacketID, ReasonCode: code, Properties: &packets.Properties{}})
	return p
}
