package mqtt

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// maxFileSize limits the files with certificates, keys and passwords.
const maxFileSize = 1 << 20

// Broker describes how to reach an MQTT broker and authenticate to it. Its files are read again for
// each connection, so they can be renewed while the bridge runs.
type Broker struct {
	URL          string // mqtt://HOST[:PORT] or mqtts://HOST[:PORT]
	ClientID     string // if empty, one that is derived from the node's ID
	User         string // if empty, the user in the URL
	Password     string // used if there is no PasswordFile
	PasswordFile string
	CAFile       string // if empty, the system's certificate authorities are trusted
	CertFile     string
	KeyFile      string

	host, port string
	isTLS      bool
	piped      map[string]string // by path: the text of files that can be read only once
}

// schemes contains the URL schemes that MQTT tools use, and whether each means TLS.
var schemes = map[string]bool{"mqtt": false, "tcp": false, "mqtts": true, "ssl": true, "tls": true}

// parseURL never quotes the URL in an error, because it may contain a password.
func (b *Broker) parseURL() error {
	scheme, rest, hasScheme := strings.Cut(strings.TrimSpace(b.URL), "://")
	if !hasScheme {
		rest = scheme
		scheme = "mqtt"
	}
	if login, _, ok := strings.CutLast(rest, "@"); ok && strings.Contains(login, ":") {
		return errors.New("--broker must not contain a password, which other users could see: use --password-file or MQTT_PASSWORD")
	}
	errMalformed := errors.New("--broker must be mqtt://HOST[:PORT], or mqtts://HOST[:PORT] for TLS")
	u, err := url.Parse(scheme + "://" + rest)
	if err != nil {
		return errMalformed
	}
	isTLS, isKnown := schemes[u.Scheme]
	hasExtras := strings.Trim(u.Path, "/")+u.RawQuery+u.Fragment != ""
	if !isKnown || hasExtras || u.Hostname() == "" {
		return errMalformed
	}
	b.isTLS = isTLS
	b.host = u.Hostname()
	b.port = cmp.Or(u.Port(), map[bool]string{false: "1883", true: "8883"}[isTLS])
	if port, err := strconv.ParseUint(b.port, 10, 16); err != nil || port == 0 {
		return errors.New("the port in --broker must be between 1 and 65535")
	}
	b.User = cmp.Or(b.User, u.User.Username())
	return nil
}

// hasCredentials reports whether the bridge logs in. A user name counts, because some brokers use it as a token.
func (b *Broker) hasCredentials() bool { return b.User+b.Password+b.PasswordFile+b.CertFile != "" }

// address returns the host and port. It is valid after check.
func (b *Broker) address() string { return net.JoinHostPort(b.host, b.port) }

func (b *Broker) check() error {
	if err := b.parseURL(); err != nil {
		return err
	}
	if !b.isTLS && b.CAFile+b.CertFile+b.KeyFile != "" {
		return errors.New("--tlsca, --tlscert and --tlskey need TLS: use mqtts:// in --broker")
	}
	if (b.CertFile == "") != (b.KeyFile == "") {
		return errors.New("a client certificate needs both --tlscert and --tlskey")
	}
	if _, err := b.password(); err != nil {
		return err
	}
	_, err := b.tlsConfig()
	return err
}

// read returns the text of the file that a flag names.
func (b *Broker) read(flag, path string, access textfile.Access) (string, error) {
	if text, ok := b.piped[path]; ok {
		return text, nil
	}
	info, err := os.Stat(path)
	if err != nil {
		// The path is left out, because it may be the secret itself.
		return "", fmt.Errorf("cannot read the file given to %s: %w", flag, errors.Unwrap(err))
	}
	text, err := textfile.ReadStored(path, maxFileSize, access)
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	if !info.Mode().IsRegular() {
		if b.piped == nil {
			b.piped = map[string]string{}
		}
		b.piped[path] = text
	}
	return text, nil
}

// password returns the password, or "" if there is none. Spaces are part of it.
func (b *Broker) password() (string, error) {
	password := b.Password
	if b.PasswordFile != "" {
		text, err := b.read("--password-file", b.PasswordFile, textfile.OwnerReads)
		if err != nil {
			return "", err
		}
		password = strings.Trim(text, "\n")
		if password == "" || strings.Contains(password, "\n") {
			return "", fmt.Errorf("--password-file %s must contain one line with the password", b.PasswordFile)
		}
	}
	if len(password) > math.MaxUint16 {
		return "", fmt.Errorf("the password is longer than MQTT's limit of %d bytes", math.MaxUint16)
	}
	return password, nil
}

func (b *Broker) tlsConfig() (*tls.Config, error) {
	cfg := &tls.Config{ServerName: b.host}
	if b.CAFile != "" {
		text, err := b.read("--tlsca", b.CAFile, textfile.Anyone)
		if err != nil {
			return nil, err
		}
		cfg.RootCAs = x509.NewCertPool()
		if !cfg.RootCAs.AppendCertsFromPEM([]byte(text)) {
			return nil, fmt.Errorf("--tlsca %s contains no certificate in PEM format", b.CAFile)
		}
	}
	if b.CertFile == "" {
		return cfg, nil
	}
	cert, err := b.read("--tlscert", b.CertFile, textfile.Anyone)
	if err != nil {
		return nil, err
	}
	// Keys are often shared with a group, such as ssl-cert, so their mode is not checked.
	key, err := b.read("--tlskey", b.KeyFile, textfile.Anyone)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		return nil, fmt.Errorf("--tlscert and --tlskey: %w", err)
	}
	cfg.Certificates = []tls.Certificate{pair}
	return cfg, nil
}

// dial opens a connection, and completes the TLS handshake.
func (b *Broker) dial(ctx context.Context) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: connectTimeout}
	if !b.isTLS {
		return dialer.DialContext(ctx, "tcp", b.address())
	}
	cfg, err := b.tlsConfig()
	if err != nil {
		return nil, err
	}
	return (&tls.Dialer{NetDialer: dialer, Config: cfg}).DialContext(ctx, "tcp", b.address())
}
