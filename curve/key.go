package curve

import (
	"crypto/ecdh"
	"errors"
	"fmt"
	"io"

	"golang.org/x/crypto/salsa20/salsa" //lint:ignore SA1019 crypto_box is made of it
)

const (
	keySize  = 32
	keyChars = keySize / z85Bytes * z85Chars
)

// Key is a public key. Keys are comparable, and need not be kept secret.
type Key [keySize]byte

// ParseKey parses a key in the format of [Key.String]. The error matches [ErrKey].
func ParseKey(s string) (k Key, err error) {
	if len(s) != keyChars {
		return k, fmt.Errorf("%w: %d characters, expected %d Z85 characters", ErrKey, len(s), keyChars)
	}
	b, err := DecodeZ85(k[:0], s)
	if err != nil {
		return Key{}, fmt.Errorf("%w: %w", ErrKey, err)
	}
	return Key(b), nil
}

// String returns the key as 40 Z85 characters, the format used in certificates, the X-PUBLICKEY header
// and endpoints.
func (k Key) String() string {
	s, _ := AppendZ85(make([]byte, 0, keyChars), k[:]) // 32 is a multiple of 4
	return string(s)
}

// IsZero reports whether k is unset.
func (k Key) IsZero() bool { return k == Key{} }

// MarshalText implements encoding.TextMarshaler, using the format of String.
func (k Key) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler, using [ParseKey].
func (k *Key) UnmarshalText(b []byte) (err error) {
	*k, err = ParseKey(string(b))
	return err
}

// secretKey is the secret half of a key pair. It caches the ecdh.PrivateKey, because creating one costs
// as much as using it.
type secretKey struct {
	bytes [keySize]byte
	pair  *ecdh.PrivateKey
}

// newSecretKey makes a secret key of any 32 bytes.
func newSecretKey(b [keySize]byte) *secretKey {
	pair, err := ecdh.X25519().NewPrivateKey(b[:])
	if err != nil {
		panic("invariant: curve: a 32-byte secret key was rejected")
	}
	return &secretKey{bytes: b, pair: pair}
}

func (s *secretKey) public() Key { return Key(s.pair.PublicKey().Bytes()) }

// wipe clears the key, except for copies that package ecdh has made.
func (s *secretKey) wipe() { *s = secretKey{} }

// generateKeyPair generates a key pair. It retries if either key begins with a zero byte, because C
// nodes treat that as "no key" in strings and beacons.
func generateKeyPair(rand io.Reader) (public Key, secret *secretKey, err error) {
	var b [keySize]byte
	defer clear(b[:])
	for b[0] == 0 || public[0] == 0 {
		if _, err := io.ReadFull(rand, b[:]); err != nil {
			return Key{}, nil, fmt.Errorf("curve: cannot read random bytes for a key: %w", err)
		}
		secret = newSecretKey(b)
		public = secret.public()
	}
	return public, secret, nil
}

// sharedKey is the key that two peers compute, each from its secret key and the public key of the
// other. It seals and opens in both directions.
type sharedKey [keySize]byte

// errLowOrder is returned for public keys that give every secret key the same sharedKey.
var errLowOrder = errors.New("low-order public key")

// deriveSharedKey computes the sharedKey of secret and public, as crypto_box does: X25519, then
// HSalsa20. It returns errLowOrder for the few public keys that are not safe.
func deriveSharedKey(secret *secretKey, public *Key) (*sharedKey, error) {
	other, err := ecdh.X25519().NewPublicKey(public[:])
	if err != nil {
		panic("invariant: curve: a 32-byte public key was rejected")
	}
	common, err := secret.pair.ECDH(other)
	if err != nil {
		return nil, errLowOrder
	}
	defer clear(common)
	k := new(sharedKey)
	salsa.HSalsa20((*[keySize]byte)(k), new([16]byte), (*[keySize]byte)(common), &salsa.Sigma)
	return k, nil
}
