package access

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func TestRuleCoverage(t *testing.T) {
	rules, err := ParseRules("gw * door, lamp.on, *-{name}")
	if err != nil {
		t.Fatal(err)
	}
	key := curve.Key{1}
	policy := OfRoster([]Member{{Key: key, Name: "gw"}}, nil, rules)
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
		{ResultsService, "", true, true},
		{ResultsService + ".other", "", false, false},
		{"chat", "", false, false},
		{offers, offer, true, true},
		{offers, `{"file":"a"}`, false, false},
		{offers + ".list", offer, false, false},
	} {
		for verb, want := range map[Verb]bool{Call: tc.call, Serve: tc.serve} {
			if got := AllowsService(policy, key, verb, tc.name, []byte(tc.body)); got != want {
				t.Errorf("%s %s with %q: got %v", verb, tc.name, tc.body, got)
			}
		}
	}
}
