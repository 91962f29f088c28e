package access_test

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
)

func TestRuleCoverage(t *testing.T) {
	rules, err := access.ParseRules("gw * door, lamp.on, *-{name}")
	if err != nil {
		t.Fatal(err)
	}
	key := curve.Key{1}
	policy := access.OfRoster([]access.Member{{Key: key, Name: "gw"}}, nil, rules)
	offer := `{"file":"a","size":1,"sha256":"` + strings.Repeat("0", 64) + `","port":1}`
	for _, tc := range []struct {
		name, body  string
		call, serve bool
	}{
		{"door", "", true, true},
		{"door.open", "", true, true},
		{"doors", "", false, false},
		{"lamp", "", false, false},
		{"lamp.on", "", true, true},
		{"lamp.off", "", false, false},
		{"lamp.$info", "", true, true},
		{"oven.$ping", "", true, false},
		{"oven.$other", "", false, false},
		{"oven-gw.heat", "", true, true},
		{"map/a.sync", "", true, true},
		{"map/a.$ping", "", true, true},
		{"map/a", "", false, false},
		{"map.sync", "", false, false},
		{"lease/a.take", "", true, true},
		{"lease/a.sync", "", false, false},
		{"zyre-chat/a", "", true, true},
		{"zyre-chat/a.fetch", "", true, true},
		{"zyre-chat/a.reboot", "", false, false},
		{access.ResultsService, "", true, true},
		{access.ResultsService + ".other", "", false, false},
		{"chat", "", false, false},
		{content.OfferService, offer, true, true},
		{content.OfferService, `{"file":"a"}`, false, false},
		{content.OfferService + ".list", offer, false, false},
	} {
		for verb, want := range map[access.Verb]bool{access.Call: tc.call, access.Serve: tc.serve} {
			if got := access.AllowsService(policy, key, verb, tc.name, []byte(tc.body)); got != want {
				t.Errorf("%s %s with %q: got %v", verb, tc.name, tc.body, got)
			}
		}
	}
}
