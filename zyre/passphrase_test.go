package zyre

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// Nodes of 0.9.0 expect the first proof to be of the passphrase byte by byte.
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

func TestWeakPassphraseIsAcceptedWithOneWarning(t *testing.T) {
	type closer interface{ Close(context.Context) error }
	starters := map[string]func(Config) (closer, error){
		"node": func(cfg Config) (closer, error) { return Start(t.Context(), cfg) },
		"hub":  func(cfg Config) (closer, error) { return ServeGossip(t.Context(), cfg, nil) },
	}
	for name, start := range starters {
		for secret, want := range map[string]int{"hunter2": 1, "gravel tulip orbit maple shiver": 0} {
			if want == 0 && name == "hub" && !long.Wanted() {
				continue // each passphrase needs a slow key derivation
			}
			var log bytes.Buffer
			started, err := start(Config{
				Interface: "lo", BeaconPort: -1, GossipBind: []string{"tcp://127.0.0.1:0"},
				Security: &Security{Secret: secret}, Logger: slog.New(slog.NewTextHandler(&log, nil)),
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := started.Close(t.Context()); err != nil {
				t.Fatal(err)
			}
			if strings.Count(log.String(), "easy to guess") != want || strings.Contains(log.String(), secret) {
				t.Errorf("a %s with %q logs:\n%s", name, secret, &log)
			}
		}
	}
}
