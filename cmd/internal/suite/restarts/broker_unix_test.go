//go:build long && unix

package restarts

import (
	"fmt"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/eclipse/paho.golang/packets"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// startBroker starts an MQTT broker that accepts everything, and writes each payload to out. It returns its URL.
func startBroker(t *testing.T, out io.Writer) string {
	listener := check.Must(net.Listen("tcp", "127.0.0.1:0"))
	var running sync.WaitGroup
	t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { serveClient(conn, out) })
		}
	})
	return "mqtt://" + listener.Addr().String()
}

func serveClient(conn net.Conn, out io.Writer) {
	defer conn.Close()
	for {
		request, err := packets.ReadPacket(conn)
		if err != nil {
			return
		}
		var answer packets.Packet
		switch p := request.Content.(type) {
		case *packets.Connect:
			answer = &packets.Connack{Properties: &packets.Properties{}}
		case *packets.Subscribe:
			answer = &packets.Suback{PacketID: p.PacketID, Reasons: make([]byte, len(p.Subscriptions)), Properties: &packets.Properties{}}
		case *packets.Publish:
			fmt.Fprintf(out, "%s\n", p.Payload)
			answer = &packets.Puback{PacketID: p.PacketID, Properties: &packets.Properties{}}
		case *packets.Pingreq:
			answer = &packets.Pingresp{}
		default:
			return
		}
		if _, err := answer.WriteTo(conn); err != nil {
			return
		}
	}
}
