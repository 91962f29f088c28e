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

func TestTheProofUsesTheNormalFormOfThePassphrase(t *testing.T) {
	const saved = "\ufefffive random words "
	prover, verifier := newCert(t).PublicKey(), newCert(t).PublicKey()
	p := newPassphrase(saved)
	proofs := p.prove(prover, verifier, false)
	if len(proofs) != 1 || proofs[0].Name != "X-ZYRE-PROOF" {
		t.Fatalf("%d proofs, the first is %s", len(proofs), proofs[0].Name)
	}
	if !curve.NewMeshSecret("five random words").Proves([]byte(proofs[0].Value), prover, verifier, false) {
		t.Error("it does not prove the normal form")
	}
	if p.exact(saved).Derive(swimPurpose) != curve.NewMeshSecret(saved).Derive(swimPurpose) {
		t.Error("the key of SWIM is not that of the exact bytes")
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
