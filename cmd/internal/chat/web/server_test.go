package web

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestBadOptionsAreExplained(t *testing.T) {
	s := startServer(t)
	for want, opt := range map[string]Options{
		"such as :8080":          {Address: "office"},
		"up to 65535":            {Address: ":70000"},
		"another address":        {Address: s.address.String()},
		"pass both":              {Address: "127.0.0.1:0", CertFile: "cert.pem"},
		"cannot use the certifi": {Address: "127.0.0.1:0", CertFile: "cert.pem", KeyFile: "key.pem"},
		"use a host name":        {Address: "127.0.0.1:0", Hosts: []string{"https://chat.example"}},
	} {
		if _, err := Start(t.Context(), s.chat, opt); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", opt, err, want)
		}
	}
}

func TestCertificateGivesHTTPS(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{
		DNSNames: []string{"chat.example"}, IPAddresses: []net.IP{{127, 0, 0, 1}}, NotAfter: time.Now().Add(time.Hour),
	}
	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: check.Must(x509.CreateCertificate(rand.Reader, template, template, public, private))})
	key := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: check.Must(x509.MarshalPKCS8PrivateKey(private))})
	both := filepath.Join(t.TempDir(), "both.pem")
	os.WriteFile(both, append(cert, key...), 0o600)
	chat, _ := startChat(t, "ann", "")
	s := serve(t, chat, Options{CertFile: both, KeyFile: both})

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(cert)
	b := newBrowser(t, s)
	b.client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{RootCAs: roots}
	b.do("GET", pathOfLink(s), "", "Host", "chat.example").want(http.StatusOK, "<title>")
	b.do("GET", pathOfLink(s), "")
	if cookie := b.join("Mia").want(http.StatusOK, "").Cookies()[0]; !cookie.Secure {
		t.Errorf("cookie: %v", cookie)
	}
	b.open().say(office, "encrypted")
	if warnings := strings.Join(s.Warnings(), " "); strings.Contains(warnings, "HTTP") {
		t.Errorf("warnings: %s", warnings)
	}
}

func TestNameOfAbsentGuestCanBeFreed(t *testing.T) {
	s := startServer(t)
	joined(t, s, "Kim")
	invited(t, s).join("kim").want(http.StatusUnprocessableEntity, "free the name with /kick")
	if reply := invited(t, s).join("ann").want(http.StatusUnprocessableEntity, "is already taken"); strings.Contains(reply.body, "/kick") {
		t.Errorf("for the name of the host: %s", reply.body)
	}
}

func TestCloseDisconnectsGuests(t *testing.T) {
	s := startServer(t)
	joined(t, s, "Mia").open()
	check.NoError(t, s.Close(t.Context()))
	if people := s.chat.Host().People(); len(people) != 1 || people[0].Here {
		t.Errorf("people: %+v", people)
	}
}
