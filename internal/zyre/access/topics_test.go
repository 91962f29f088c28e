package access

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func TestAllowsTopic(t *testing.T) {
	member := Member{Key: curve.Key{1}, Name: "s1"}
	for rule, c := range map[string]struct{ allowed, denied string }{
		"s1 write topic:a":             {"a a/ a/b a/b/c", "ab b/a topic:a"},
		"s1 write topic:a/b":           {"a/b a/b/c", "a a/bc a/c"},
		"s1 write topic:home/{name}/*": {"home/s1/t home/s1/t/u", "home/s1 home/s10/t home/s2/t"},
		"s1 write topic:*/status":      {"a/status a/b/status", "status a/state"},
		"s1 write topic:*":             {"a a/b", ""},
		"s1 write *":                   {"a a/b", ""},
		"* * *":                        {"a a/b", ""},
		"s1 * topic:a":                 {"a", "b"},
		"s2 write topic:a":             {"", "a"},
		"s1 write a, */status":         {"", "a a/b a/status"},
		"s1 keep *":                    {"", "a"},
		"s1 publish topic:a":           {"", "a"},
		"":                             {"a", ""},
	} {
		rules, err := ParseRules(rule)
		if err != nil {
			t.Fatal(err)
		}
		p := OfRoster([]Member{member}, nil, rules)
		for want, topics := range map[bool]string{true: c.allowed, false: c.denied} {
			for topic := range strings.FieldsSeq(topics) {
				if p.AllowsTopic(member.Key, topic) != want || p.AllowsTopic(curve.Key{2}, topic) {
					t.Errorf("%q, topic %s: want %v for the member, and false for a stranger", rule, topic, want)
				}
			}
		}
	}
}
