package zyre

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

// Version 0.1 checks one proof only, of the passphrase byte by byte. Nodes with the same file
// still connect.
func TestFirstProofUsesTheExactPassphraseBytes(t *testing.T) {
	const saved = "\ufefffive random words "
	prover, verifier := newCert(t).PublicKey(), newCert(t).PublicKey()
	proofs := newPassphrase(saved).prove(prover, verifier, false)
	if len(proofs) != 2 || proofs[0].Name != "X-ZYRE-PROOF" {
		t.Fatalf("%d proofs, the first is %s", len(proofs), proofs[0].Name)
	}
	for i, text := range []string{saved, "five random words"} {
		if !curve.NewMeshSecret(text).Proves([]byte(proofs[i].Value), prover, verifier, false) {
			t.Errorf("%s does not prove %q", proofs[i].Name, text)
		}
	}
	if proofs := newPassphrase("five random words").prove(prover, verifier, false); len(proofs) != 1 {
		t.Errorf("%d proofs of a passphrase in its normal form", len(proofs))
	}
}
