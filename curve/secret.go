package curve

import (
	"crypto/subtle"
	"fmt"
	"io"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/blake2b"
)

// The parameters with which argon2id (RFC 9106) turns a passphrase into a mesh secret. All nodes of a
// mesh need the same, so they cannot be configured, and the salt is a constant.
const (
	secretSalt   = "go-zyre mesh secret, version 1"
	secretPasses = 1
	secretMemory = 46 << 10 // KiB
	secretLanes  = 1
)

// ProofSize is the size of the result of [MeshSecret.Proof], in bytes.
const ProofSize = 32

// MeshSecret is the key that all nodes of a mesh derive from a shared passphrase. It is immutable, and
// printing or logging it does not reveal the key.
type MeshSecret struct{ key *[keySize]byte }

// NewMeshSecret derives the secret from a passphrase with Argon2id. This deliberately takes about 50 ms
// and 46 MiB, to slow down guessing. It then runs the garbage collector to return that memory to the
// operating system.
//
// The salt is the same for all meshes, so the secrets of likely passphrases can be computed in advance.
// Use a random passphrase.
func NewMeshSecret(passphrase string) *MeshSecret {
	key := deriveSlowly(passphrase, func() []byte {
		text := []byte(passphrase)
		defer clear(text)
		return argon2.IDKey(text, []byte(secretSalt), secretPasses, secretMemory, secretLanes, keySize)
	})
	return &MeshSecret{key: (*[keySize]byte)(key)}
}

// Derive returns a subkey for the given purpose. It reveals neither the secret nor other subkeys.
func (m *MeshSecret) Derive(purpose string) (key [32]byte) {
	keyedHash(key[:0], m.key[:], []byte(purpose))
	return key
}

// Proof returns a MAC that one node sends to another to show that it knows the secret. prover is
// the sender's public key, and verifier is the receiver's. server is true if the sender accepted
// the connection, and false if it dialed. The proof is valid only for this pair of keys and this
// role.
func (m *MeshSecret) Proof(prover, verifier Key, server bool) (proof [ProofSize]byte) {
	purpose := "proof of the client"
	if server {
		purpose = "proof of the server"
	}
	key := m.Derive(purpose)
	defer clear(key[:])
	keyedHash(proof[:0], key[:], prover[:], verifier[:])
	return proof
}

// Proves reports whether proof equals the result of Proof. It compares in constant time.
func (m *MeshSecret) Proves(proof []byte, prover, verifier Key, server bool) bool {
	want := m.Proof(prover, verifier, server)
	return subtle.ConstantTimeCompare(proof, want[:]) == 1
}

// keyedHash appends BLAKE2b-256 of the parts under key.
func keyedHash(dst, key []byte, parts ...[]byte) {
	h, err := blake2b.New256(key)
	if err != nil {
		panic("invariant: curve: BLAKE2b takes keys of 32 bytes")
	}
	for _, p := range parts {
		h.Write(p)
	}
	h.Sum(dst)
}

// String returns a placeholder that does not reveal the secret.
func (m *MeshSecret) String() string { return "mesh secret" }

// Format implements fmt.Formatter. It prints the result of String for every verb.
func (m *MeshSecret) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, m.String()) }
