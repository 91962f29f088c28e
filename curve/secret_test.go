package curve

import (
	"encoding/hex"
	"fmt"
	"testing"
)

func TestProofIsForOneDirectionAndPair(t *testing.T) {
	m := NewMeshSecret("correct horse battery staple")
	c, s := vectorClient.PublicKey(), vectorServer.PublicKey()
	proof := m.Proof(c, s, false)
	if !NewMeshSecret("correct horse battery staple").Proves(proof[:], c, s, false) {
		t.Error("the same passphrase does not prove the same")
	}
	other := NewMeshSecret("correct horse battery stable")
	for name, proves := range map[string]bool{
		"another passphrase": other.Proves(proof[:], c, s, false),
		"the other role":     m.Proves(proof[:], c, s, true),
		"reflected":          m.Proves(proof[:], s, c, true),
		"swapped":            m.Proves(proof[:], s, c, false),
		"another prover":     m.Proves(proof[:], s, s, false),
		"another verifier":   m.Proves(proof[:], c, c, false),
		"cut short":          m.Proves(proof[:31], c, s, false),
		"none":               m.Proves(nil, c, s, false),
	} {
		if proves {
			t.Errorf("%s is accepted as a proof", name)
		}
	}
}

// All versions must derive the same values, so these never change. The reference implementation
// of argon2 and Python's hashlib confirm them.
func TestProofVectors(t *testing.T) {
	m := NewMeshSecret("correct horse battery staple")
	c, s := vectorClient.PublicKey(), vectorServer.PublicKey()
	client, server, key := m.Proof(c, s, false), m.Proof(s, c, true), m.Derive("purpose")
	for _, v := range []struct {
		what, want string
		got        []byte
	}{
		{"secret", "4599101b07905927441d20ce3614f25bccb92876fcf0ee35f98d62d04be45b2e", m.key[:]},
		{"proof of the client", "bc6844844628c6ebdf98a7403d5b52f2c43b6a514007cd2b2b930c2ec1d7f968", client[:]},
		{"proof of the server", "8118ea4a46ea65ffe08143b4d1f6c8b585359e6e6a64335e1f456d751dd5bf1f", server[:]},
		{"derived key", "e8edb6dc90815e0b27db97f4a70a6f6559f9998841a07c04d3d4259e37ad0184", key[:]},
	} {
		if got := hex.EncodeToString(v.got); got != v.want {
			t.Errorf("%s is %s, want %s", v.what, got, v.want)
		}
	}
}

func TestMeshSecretIsNeverPrinted(t *testing.T) {
	m := NewMeshSecret("x")
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%x", "%d"} {
		if got := fmt.Sprintf(verb, m); got != "mesh secret" {
			t.Errorf("%s shows %q", verb, got)
		}
	}
}

func BenchmarkNewMeshSecret(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		NewMeshSecret("correct horse battery staple")
	}
}
