package curve

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

const (
	maxMetadata = 64  // entries per certificate
	maxName     = 255 // bytes in a metadata name or value
)

// Cert is a key pair, or just a public key, with metadata about its owner. It is immutable, and safe for
// concurrent use. Printing or logging it shows only the public key.
type Cert struct {
	public Key
	secret *secretKey // nil if only the public half is known; a pointer, so that nothing prints it by accident
	meta   []entry
}

type entry struct{ name, value string }

// New generates a key pair from rand, which must be cryptographically secure. [Generate] uses the
// operating system's random source.
func New(rand io.Reader) (*Cert, error) {
	public, secret, err := generateKeyPair(rand)
	if err != nil {
		return nil, err
	}
	return &Cert{public: public, secret: secret}, nil
}

// FromPublic returns a certificate with only a public key.
func FromPublic(public Key) *Cert { return &Cert{public: public} }

// PublicKey returns the public key.
func (c *Cert) PublicKey() Key { return c.public }

// HasSecret reports whether the certificate includes the secret key, which a handshake requires.
func (c *Cert) HasSecret() bool { return c != nil && c.secret != nil }

// Metadata returns the value of the named metadata entry, or "" if there is none.
func (c *Cert) Metadata(name string) string {
	for _, e := range c.meta {
		if e.name == name {
			return e.value
		}
	}
	return ""
}

// WithMetadata returns a copy of c in which the named entry is set to value. A name consists of letters,
// digits and $-_@.&+/. A value must not contain control characters, or both single and double quotes.
// Each is limited to 255 bytes, and a certificate to 64 entries. Otherwise, the error matches [ErrCert].
func (c *Cert) WithMetadata(name, value string) (*Cert, error) {
	if err := checkEntry(name, value); err != nil {
		return nil, err
	}
	with := *c
	with.meta = slices.Clone(c.meta)
	for i := range with.meta {
		if with.meta[i].name == name {
			with.meta[i].value = value
			return &with, nil
		}
	}
	if len(with.meta) == maxMetadata {
		return nil, fmt.Errorf("%w: more than %d metadata entries", ErrCert, maxMetadata)
	}
	with.meta = append(with.meta, entry{name, value})
	return &with, nil
}

func checkEntry(name, value string) error {
	switch {
	case name == "" || len(name) > maxName || strings.ContainsFunc(name, notOfName):
		return fmt.Errorf("%w: metadata name %.40q: expected 1 to %d letters, digits or $-_@.&+/", ErrCert, name, maxName)
	case len(value) > maxName:
		return fmt.Errorf("%w: metadata %s has %d bytes, limit %d", ErrCert, name, len(value), maxName)
	case strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r == 0x7f }),
		strings.Contains(value, `"`) && strings.Contains(value, "'"):
		return fmt.Errorf("%w: metadata %s contains a control character, or both single and double quotes", ErrCert, name)
	}
	return nil
}

func notOfName(r rune) bool {
	switch {
	case 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z', '0' <= r && r <= '9':
		return false
	}
	return !strings.ContainsRune("$-_@.&+/", r)
}

// String returns the public key.
func (c *Cert) String() string {
	if c == nil {
		return "none"
	}
	return c.public.String()
}

// Format implements fmt.Formatter. It prints the public key for every verb, so that not even %#v reveals
// the secret key.
func (c *Cert) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, c.String()) }
