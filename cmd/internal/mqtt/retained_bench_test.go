//go:build unix

package mqtt

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/packets"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	benchValues    = 10_000
	benchValueSize = 64
)

func benchTopic(i int) string { return fmt.Sprintf("home/%d/state", i) }

// BenchmarkRetained measures the time from subscribing until 10,000 retained values have arrived, from a
// node and from Mosquitto. Each subscriber is new, and has connected before the time starts.
func BenchmarkRetained(b *testing.B) {
	b.Run("ours", benchmarkRetainedByNode)
	b.Run("mosquitto", benchmarkRetainedByBroker)
}

func benchmarkRetainedByNode(b *testing.B) {
	publisher := zyretest.Start(b, zyre.Config{Discard: true})
	for i := range benchValues {
		check.NoError(b, publisher.PublishRetained(benchTopic(i), make([]byte, benchValueSize)))
	}
	for b.Loop() {
		b.StopTimer()
		subscriber := zyretest.Start(b, zyre.Config{Discard: true}, publisher)
		b.StartTimer()
		s, err := subscriber.Subscribe("home/#")
		check.NoError(b, err)
		received := 0
		for _, err := range s.Messages(b.Context()) {
			if err != nil {
				b.Fatal(err)
			}
			if received++; received == benchValues {
				break
			}
		}
		b.StopTimer()
		check.NoError(b, subscriber.Close(b.Context()))
		b.StartTimer()
	}
}

// benchmarkRetainedByBroker uses QoS 0 and does not decode the packets, which favors the broker.
func benchmarkRetainedByBroker(b *testing.B) {
	broker := newMosquitto(b, "max_queued_messages 0", "set_tcp_nodelay true").start()
	publisher := broker.client("publisher", "unused")
	for i := range benchValues {
		publisher.retain(benchTopic(i), string(make([]byte, benchValueSize)))
	}
	connect := packets.Connect{ProtocolName: "MQTT", ProtocolVersion: 5, ClientID: "subscriber", CleanStart: true, Properties: &packets.Properties{}}
	subscribe := packets.Subscribe{PacketID: 1, Subscriptions: []packets.SubOptions{{Topic: "home/#"}}, Properties: &packets.Properties{}}
	for b.Loop() {
		b.StopTimer()
		conn, err := net.Dial("tcp", broker.address)
		check.NoError(b, err)
		check.NoError(b, conn.SetDeadline(time.Now().Add(waitLimit)))
		r := bufio.NewReaderSize(conn, 64<<10)
		_, err = connect.WriteTo(conn)
		check.NoError(b, err)
		check.NoError(b, skipPackets(r, 1))
		b.StartTimer()
		_, err = subscribe.WriteTo(conn)
		check.NoError(b, err)
		check.NoError(b, skipPackets(r, 1+benchValues)) // SUBACK and the values
		conn.Close()
	}
}

func skipPackets(r *bufio.Reader, count int) error {
	for range count {
		if _, err := r.ReadByte(); err != nil {
			return err
		}
		size, err := binary.ReadUvarint(r)
		if err != nil {
			return err
		}
		if _, err := r.Discard(int(size)); err != nil {
			return err
		}
	}
	return nil
}
