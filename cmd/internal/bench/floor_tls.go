package bench

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
)

// floorTLS completes a TLS 1.3 handshake on a connection of the floor. crypto/tls chooses the
// cipher by the CPU, as nodes do. The certificate is generated for this connection and is not
// verified, because both ends are this program on loopback.
func floorTLS(ctx context.Context, conn net.Conn, server bool) (net.Conn, error) {
	cfg := &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true, SessionTicketsDisabled: true}
	if !server {
		client := tls.Client(conn, cfg)
		return client, client.HandshakeContext(ctx)
	}
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	template := new(x509.Certificate)
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		return nil, err
	}
	cfg.Certificates = []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: private}}
	accepted := tls.Server(conn, cfg)
	return accepted, accepted.HandshakeContext(ctx)
}
