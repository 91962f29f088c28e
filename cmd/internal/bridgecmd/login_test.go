package bridgecmd

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nkeys"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// fileEncodings lists the ways in which editors save a text file.
var fileEncodings = map[string]func(string) string{
	"as it is": func(text string) string { return text },
	"Notepad":  func(text string) string { return "\ufeff" + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\r\n") },
	"pasted":   func(text string) string { return "  " + strings.ReplaceAll(text, "\n", " \n  ") },
	"PowerShell": func(text string) string {
		return string(check.Must(binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))))
	},
}

// newCreds returns the credentials of a new user of an account.
func newCreds(account nkeys.KeyPair) string {
	user := check.Must(nkeys.CreateUser())
	token := check.Must(jwt.NewUserClaims(check.Must(user.PublicKey())).Encode(account))
	return string(check.Must(jwt.FormatUserConfig(token, check.Must(user.Seed()))))
}

func TestCredentialsOfAnOperator(t *testing.T) {
	operator := check.Must(nkeys.CreateOperator())
	account := check.Must(nkeys.CreateAccount())
	h, address := startHubFile(t, fmt.Sprintf("operator: %q\nresolver: MEMORY\nresolver_preload { %s: %q }",
		check.Must(jwt.NewOperatorClaims(check.Must(operator.PublicKey())).Encode(operator)),
		check.Must(account.PublicKey()), check.Must(jwt.NewAccountClaims(check.Must(account.PublicKey())).Encode(operator))))
	for _, save := range fileEncodings {
		wantConnection(t, "--nats", address, "--creds", clitest.WriteFile(t, "a.creds", save(newCreds(account))))
	}
	stranger := clitest.WriteFile(t, "b.creds", newCreds(check.Must(nkeys.CreateAccount())))
	wantFailure(t, 1, "rejected the user", bridgeArgs(t, "--nats", address, "--creds", stranger)...)
	t.Setenv("NATS_CREDS", clitest.WriteFile(t, "a.creds", newCreds(account)))
	wantConnection(t, "--nats", address)
	if strings.Contains(h.Stderr.String(), "anyone") {
		t.Errorf("got %s", h.Stderr)
	}
}

func TestNkey(t *testing.T) {
	user := check.Must(nkeys.CreateUser())
	seed := string(check.Must(user.Seed()))
	_, address := startHubFile(t, fmt.Sprintf("authorization { users: [{nkey: %s}] }", check.Must(user.PublicKey())))
	file := clitest.WriteFile(t, "a.nk", fileEncodings["Notepad"](seed))
	wantConnection(t, "--nats", address, "--nkey", file)
	stranger := clitest.WriteFile(t, "b.nk", string(check.Must(check.Must(nkeys.CreateUser()).Seed())))
	wantFailure(t, 1, "rejected the user", bridgeArgs(t, "--nats", address, "--nkey", stranger)...)
	wantFailure(t, 2, "use --nkey", bridgeArgs(t, "--nats", address, "--creds", file)...)
	wantFailure(t, 2, "cannot be used together", bridgeArgs(t, "--nats", address, "--creds", file, "--nkey", file)...)
	wantFailure(t, 2, "starts with SU", bridgeArgs(t, "--nats", address, "--nkey", clitest.WriteFile(t, "c.nk", "secret"))...)
	wantFailure(t, 2, "not the file's content", bridgeArgs(t, "--nats", address, "--nkey", seed+"secret")...)
	t.Setenv("NATS_NKEY", file)
	wantConnection(t, "--nats", address)
}

// newCertificate returns a certificate for 127.0.0.1 that is its own authority, and its key.
func newCertificate(name string) (cert, key string) {
	private := check.Must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotAfter: time.Now().Add(24 * time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	der := check.Must(x509.CreateCertificate(rand.Reader, template, template, private.Public(), private))
	cert = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	key = string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: check.Must(x509.MarshalPKCS8PrivateKey(private))}))
	return cert, key
}

func TestPrivateAuthorityAndClientCertificate(t *testing.T) {
	hubCert, hubKey := newCertificate("hub")
	siteCert, siteKey := newCertificate("site")
	_, address := startHubFile(t, fmt.Sprintf("tls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }",
		clitest.WriteFile(t, "hub.pem", hubCert), clitest.WriteFile(t, "hub.key", hubKey), clitest.WriteFile(t, "sites.pem", siteCert)))
	ca := clitest.WriteFile(t, "ca.pem", fileEncodings["Notepad"](hubCert))
	cert := clitest.WriteFile(t, "site.pem", fileEncodings["PowerShell"](siteCert))
	key := clitest.WriteFile(t, "site.key", fileEncodings["pasted"](siteKey))
	wantConnection(t, "--nats", address, "--tlsca", ca, "--tlscert", cert, "--tlskey", key)
	wantFailure(t, 1, "with --tlsca", bridgeArgs(t, "--nats", address)...)
	wantFailure(t, 1, "with --tlscert and --tlskey", bridgeArgs(t, "--nats", address, "--tlsca", ca)...)
	wantFailure(t, 2, "both --tlscert (NATS_CERT) and --tlskey (NATS_KEY) are required", bridgeArgs(t, "--nats", address, "--tlscert", cert)...)
	wantFailure(t, 2, "expected a PEM certificate", bridgeArgs(t, "--nats", address, "--tlsca", key)...)
	wantFailure(t, 2, "only to a bridge with --site", "bridge", "--hub", "127.0.0.1:0", "--tlscert", cert)
	t.Setenv("NATS_CA", ca)
	t.Setenv("NATS_CERT", cert)
	t.Setenv("NATS_KEY", key)
	wantConnection(t, "--nats", "tls://"+address)
}

func TestVariablesForAnotherServerAreIgnored(t *testing.T) {
	_, address := startHubFile(t, "")
	t.Setenv("NATS_NKEY", clitest.WriteFile(t, "a.nk", string(check.Must(check.Must(nkeys.CreateUser()).Seed()))))
	if stderr := wantConnection(t, "--nats", address); !strings.Contains(stderr, "zyre: ignoring NATS_NKEY") {
		t.Errorf("got %s", stderr)
	}
	cert, _ := newCertificate("other")
	t.Setenv("NATS_CA", clitest.WriteFile(t, "ca.pem", cert))
	t.Setenv("NATS_CERT", "missing.pem")
	if stderr := wantConnection(t, "--hub", "127.0.0.1:0"); strings.Count(stderr, "zyre: ignoring") != 3 {
		t.Errorf("with its own hub: %s", stderr)
	}
}

func TestACertificateRequiresTLS(t *testing.T) {
	_, address := startHubFile(t, "")
	cert, _ := newCertificate("hub")
	ca := clitest.WriteFile(t, "ca.pem", cert)
	wantFailure(t, 1, "does not support TLS", bridgeArgs(t, "--nats", "tls://"+address)...)
	wantFailure(t, 1, "does not support TLS", bridgeArgs(t, "--nats", address, "--tlsca", ca)...)
	for _, setting := range [][2]string{{"NATS_CA", ca}, {"NATS_CA", "missing.pem"}, {"NATS_CERT", "missing.pem"}} {
		t.Setenv(setting[0], setting[1])
		wantFailure(t, 1, "does not support TLS", bridgeArgs(t, "--nats", "nats://berlin:secret@"+strings.TrimPrefix(address, "nats://"))...)
		t.Setenv(setting[0], "")
	}
}
