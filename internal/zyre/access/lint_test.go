package access

import (
	"strings"
	"testing"
)

func TestRulesThatCannotMatchAreExplained(t *testing.T) {
	for _, c := range []struct {
		rule, why   string
		isMalformed bool
	}{
		{rule: "write settings, readings/{name}/*, *-{name}/a b, */ä?, u*ü, urls/http://x, topic:home/{name}, topic:a b"},
		{rule: "publish firmware/*, my notes - final.txt, it's.txt, port:a, *.bin"},
		{rule: "call door.open, layer/name, *-{name}, A_9, port:80, port:*, portal"},
		{rule: "keep settings, s*"},
		{rule: "* *, port:80, topic:a, größe.txt"},
		{`write "settings/*"`, "quotes", true},
		{`* “a”`, "quotes", true},
		{`write topic:'a'`, "quotes", true},
		{"write topic: a, topic:", "follow the colon", true},
		{"write a/*; b/*, a/*;", "only commas", true},
		{"publish a/* b/*", "only commas", true},
		{"write a/* // x, a/b /* x */, a/b -- x", "begins with #", true},
		{"write a/*#x", "needs a space", true},
		{"write /a, a/", "the form map", true},
		{"write a b, a.b/c, [a/*], größe", "cannot contain", true},
		{"call a|b, a?, é", "cannot contain", true},
		{"hold a.b", "cannot contain '.'", true},
		{`publish /a, ./a, a\b`, "relative name", true},
		{"publish a/", "cannot end with a slash", true},
		{"call topic:a", "verb for topics", false},
		{"write topic:a/+", "already includes", false},
		{"write a/#, a/+, a/+/b", "wildcard in rules is *", false},
		{"keep port:80", "verbs for ports", false},
		{"serve port:http, port:80-90", "a port is a number", false},
		{"* port:0", "a port is a number", false},
		{"vote a/b", "without a slash", false},
		{"serve a., /a", "begin or end", false},
	} {
		rules, err := ParseRules("ann " + c.rule)
		if err != nil {
			t.Fatal(err)
		}
		for _, object := range rules[0].Objects {
			why := Ineffective(rules[0].Verb, object)
			isMalformed := Malformed(rules[0].Verb, object) != ""
			if !strings.Contains(why, c.why) || (why == "") != (c.why == "") || isMalformed != c.isMalformed {
				t.Errorf("%s %s: got %q, malformed %v; want %q, %v", rules[0].Verb, object, why, isMalformed, c.why, c.isMalformed)
			}
		}
	}
}
