package content

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
)

// Package access cannot import this one, so it has its own copy of the name.
func TestOffersNeedNoRuleForTheirService(t *testing.T) {
	rules, err := access.ParseRules("gw call door")
	if err != nil {
		t.Fatal(err)
	}
	key := curve.Key{1}
	policy := access.OfRoster([]access.Member{{Key: key, Name: "gw"}}, nil, rules)
	offer := `{"file":"a","size":1,"sha256":"` + strings.Repeat("0", 64) + `","port":1}`
	if !access.AllowsService(policy, key, access.Call, OfferService, []byte(offer)) {
		t.Errorf("an offer to the service %q is denied", OfferService)
	}
}
