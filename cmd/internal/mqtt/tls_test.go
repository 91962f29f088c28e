//go:build long && unix

package mqtt

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// selfSigned returns the files of a certificate for 127.0.0.1 that is its own authority.
func selfSigned(t *testing.T, name string) (certFile, keyFile string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check.NoError(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	check.NoError(t, err)
	encoded, err := x509.MarshalPKCS8PrivateKey(key)
	check.NoError(t, err)
	write := func(kind string, der []byte) string {
		return writeFile(t, filepath.Join(t.TempDir(), "file.pem"), string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})))
	}
	return write("CERTIFICATE", cert), write("PRIVATE KEY", encoded)
}

func TestTLSAndPassword(t *testing.T) {
	t.Parallel()
	serverCert, serverKey := selfSigned(t, "broker")
	cert, key := selfSigned(t, "bridge")
	broker := newMosquitto(t, "certfile "+serverCert, "keyfile "+serverKey, "cafile "+cert, "require_certificate true",
		"password_file "+mosquittoPasswords(t, "ann", "a secret")).start()
	start := func(change func(*Broker)) *running {
		cfg := configFor("", engine.Profile{})
		cfg.Broker = Broker{URL: "mqtts://" + broker.address, User: "ann", Password: "a secret", CAFile: serverCert, CertFile: cert, KeyFile: key}
		change(&cfg.Broker)
		return newMesh(t).bridge("gw", cfg)
	}
	start(func(*Broker) {}).want("CONNECTED", "")
	wantError(t, start(func(b *Broker) { b.Password = "wrong" }).wait(), "not authorized; check --user and the password")
	wantError(t, start(func(b *Broker) { b.CAFile = cert }).wait(), "certificate authority with --tlsca")
	wantError(t, start(func(b *Broker) { b.CertFile, b.KeyFile = "", "" }).wait(), "accepts --tlscert and --tlskey")
	start(func(b *Broker) { *b = Broker{URL: broker.address} }).want("WAITING", "whether it needs mqtts://")
}
