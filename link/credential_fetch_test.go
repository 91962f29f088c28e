package link

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

type onlyFetches struct{ Credentials }

func (onlyFetches) OnlyFetches() {}

func TestAFetchSendsNoOtherProperty(t *testing.T) {
	proof := func(curve.Key, bool) []Property { return []Property{{"X-Proof", "secret"}} }
	cfg := &Config{Socket: Dealer, Identity: []byte("id"), Leaf: true, Curve: &Curve{Properties: proof, Credentials: onlyFetches{}}}
	s := &curveSession{cfg: cfg, credential: []byte("roster")}
	if got := string(s.metadata(false, []byte{1})); got != "\x0cX-Zyre-Fetch\x00\x00\x00\x011" {
		t.Errorf("the metadata is %q", got)
	}
}
