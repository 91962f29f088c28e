package roster

import (
	"bytes"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// inviterHeader contains the owner's public key and its signature of the inviter's key, in hex.
	inviterHeader = "X-INVITER"
	// inviterContext starts the signed text, which therefore cannot be mistaken for a roster.
	inviterContext = "zyre-inviter 1\n"
	// maxKeyInput is enough for 16 attempts of curve.New, which rejects one key in 128.
	maxKeyInput = 16 * len(curve.Key{})
)

// fleetCode is the content of a code that admits many devices. Any of them may leak it, so knowing the
// secret does not identify the inviter.
type fleetCode struct{ secret, commitment string }

// inviterOf returns the code of a saved invitation, and the settings of the node that accepts it. Both are
// derived from the signing key, so they are the same in each run, and need not be stored.
func inviterOf(dir rosterfile.Dir, in *rosterfile.Invitation) (code string, own zyre.Config, err error) {
	r, err := dir.Load()
	if err != nil {
		return "", own, err
	}
	signing, err := dir.SigningKey(r)
	if err != nil {
		return "", own, err
	}
	derived, err := hkdf.Key(sha256.New, signing.Seed(), []byte(in.Nonce), inviterContext, secretChars+maxKeyInput)
	if err != nil {
		return "", own, err
	}
	secret := encode(derived[:secretChars])
	cert, err := curve.New(bytes.NewReader(derived[secretChars:]))
	if err != nil {
		return "", own, err
	}
	signature := ed25519.Sign(signing, inviterText(cert.PublicKey()))
	own.Security = &zyre.Security{Cert: cert, Secret: secret}
	own.Headers = map[string]string{inviterHeader: hex.EncodeToString(slices.Concat(r.Owner, signature))}
	return formatCode(secret + commitmentTo(r.Owner, secret)), own, nil
}

func inviterText(key curve.Key) []byte { return append([]byte(inviterContext), key[:]...) }

// isOwner reports whether the code commits to that key.
func (c fleetCode) isOwner(owner ed25519.PublicKey) bool {
	return commitmentTo(owner, c.secret) == c.commitment
}

// isInviter reports whether header shows that the owner has signed key, with which a peer has authenticated.
func (c fleetCode) isInviter(key curve.Key, header string) bool {
	proof, err := hex.DecodeString(header)
	if err != nil || len(proof) != ed25519.PublicKeySize+ed25519.SignatureSize {
		return false
	}
	owner, signature := proof[:ed25519.PublicKeySize], proof[ed25519.PublicKeySize:]
	return c.isOwner(owner) && ed25519.Verify(owner, inviterText(key), signature)
}
