package zyre_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

type connPair struct{ client, server net.Conn }

// BenchmarkStream compares streams with plain TCP and crypto/tls on loopback. An operation sends
// 16 MiB over each, in alternation, so that other load on the machine affects both alike. The
// metric "ratio" is the throughput of the stream divided by that of the reference.
func BenchmarkStream(b *testing.B) {
	const round = 16 << 20
	for _, reference := range []string{"tcp", "tls"} {
		for _, size := range []int{1 << 10, 32 << 10, 1 << 20} {
			b.Run(fmt.Sprintf("%s/write=%dKiB", reference, size>>10), func(b *testing.B) {
				var security *zyre.Security
				other := tcpPair(b)
				if reference == "tls" {
					security = &zyre.Security{Allow: zyre.AllowAny}
					other = tlsPair(b, other)
				}
				client, server := loopbackPair(b, security)
				var stream connPair
				stream.client, stream.server = dialPair(b, client, server)
				var streamTime, otherTime time.Duration
				for b.Loop() {
					streamTime += stream.transfer(b, round, size)
					otherTime += other.transfer(b, round, size)
				}
				megabytes := float64(b.N) * round / 1e6
				b.ReportMetric(megabytes/streamTime.Seconds(), "stream-MB/s")
				b.ReportMetric(megabytes/otherTime.Seconds(), reference+"-MB/s")
				b.ReportMetric(otherTime.Seconds()/streamTime.Seconds(), "ratio")
			})
		}
	}
}

// transfer returns the time until the server has read total bytes, sent in writes of size bytes.
func (p connPair) transfer(b *testing.B, total, size int) time.Duration {
	out, in := make([]byte, size), make([]byte, 32<<10)
	start := time.Now()
	go func() {
		for range total / size {
			if _, err := p.client.Write(out); err != nil {
				p.server.Close()
				return
			}
		}
	}()
	for range total / len(in) {
		if _, err := io.ReadFull(p.server, in); err != nil {
			b.Fatal(err)
		}
	}
	return time.Since(start)
}

func tcpPair(b *testing.B) (p connPair) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	if p.client, err = net.Dial("tcp", l.Addr().String()); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { p.client.Close() })
	if p.server, err = l.Accept(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { p.server.Close() })
	return p
}

// tlsPair runs TLS 1.3 with default settings over plain.
func tlsPair(b *testing.B, plain connPair) connPair {
	public, private, _ := ed25519.GenerateKey(nil)
	cert, err := x509.CreateCertificate(rand.Reader, new(x509.Certificate), new(x509.Certificate), public, private)
	if err != nil {
		b.Fatal(err)
	}
	client := tls.Client(plain.client, &tls.Config{InsecureSkipVerify: true})
	server := tls.Server(plain.server, &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: private}}})
	go server.Handshake()
	if err := client.Handshake(); err != nil {
		b.Fatal(err)
	}
	return connPair{client, server}
}
