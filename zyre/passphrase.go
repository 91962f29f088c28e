package zyre

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/link"
)

// The properties with which one end of a connection proves in the handshake that it knows the
// passphrase.
const (
	proofProperty = "X-ZYRE-PROOF"
	// wordsProofProperty comes only from a node of 0.11.0 whose passphrase is not in its normal form. Its
	// proofProperty is then of the exact bytes.
	wordsProofProperty = "X-ZYRE-PROOF-WORDS"
)

// passphrase holds the secret derived from the normal form of Security.Secret. The same words can be saved in
// different bytes: with a byte-order mark, in UTF-16, with a trailing blank or with decomposed accents.
type passphrase struct {
	words *curve.MeshSecret
}

func newPassphrase(secret string) *passphrase {
	return &passphrase{words: curve.NewMeshSecret(textfile.Token(secret))}
}

// exact returns the secret derived from the exact bytes of secret, from which p was made.
func (p *passphrase) exact(secret string) *curve.MeshSecret {
	if secret == textfile.Token(secret) { // A derivation is slow.
		return p.words
	}
	return curve.NewMeshSecret(secret)
}

// warnIfWeak logs a warning if cfg has a passphrase that may be easy to guess.
func (cfg *Config) warnIfWeak() {
	if cfg.Security != nil && cfg.Security.Secret != "" && textfile.IsWeak(cfg.Security.Secret) {
		cfg.Logger.Warn(textfile.WeakPassphrase)
	}
}

// prove returns the proof that the owner of the key prover sends to the owner of verifier.
func (p *passphrase) prove(prover, verifier curve.Key, server bool) []link.Property {
	proof := p.words.Proof(prover, verifier, server)
	return []link.Property{{Name: proofProperty, Value: string(proof[:])}}
}

// hasValidProof reports whether one of the proofs in the handshake of c is valid.
func (p *passphrase) hasValidProof(c *link.Candidate, verifier curve.Key) bool {
	for _, name := range []string{proofProperty, wordsProofProperty} {
		proof, sent := c.Property(name)
		if sent && p.accepts(proof, c.Key, verifier, !c.Server) {
			return true
		}
	}
	return false
}

// accepts reports whether proof is valid.
func (p *passphrase) accepts(proof []byte, prover, verifier curve.Key, server bool) bool {
	return p.words.Proves(proof, prover, verifier, server)
}
