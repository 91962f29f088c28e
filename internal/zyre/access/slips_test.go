package access

import (
	"strings"
	"testing"
)

func slipsOf(t *testing.T, rule string) string {
	t.Helper()
	rules, err := ParseRules("ann " + rule)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, slip := range Slips(rules[0]) {
		lines = append(lines, slip.Object+" "+slip.Effect)
	}
	return strings.Join(lines, "\n")
}

func TestSlipsAreReported(t *testing.T) {
	for rule, want := range map[string]string{
		"call port:80,443":             "443 is the name of a service, because each name in a list stands alone: use port:443,",
		"serve port:80, 443, 8080":     "use port:8080,",
		"call 80, port:443":            "use port:80,",
		"call port:80, 8000-9000":      "8000-9000 is the name of a service",
		"call port:80, 9*":             "use port:9*,",
		"call port:80, *":              "* covers everything",
		"* port:80,443":                "use port:443,",
		"write topic:a,b,c":            "c is a whole map, because each name in a list stands alone. Is that what you mean?",
		"write topic:a/x, b/y":         "b/y is a key of a map",
		"write topic:a, *":             "* covers everything",
		"* topic:a, b":                 "if not, use topic:b",
		"write settings/color, size":   "if not, use settings/size",
		"publish fw/*.bin, *.img":      "if not, use fw/*.img",
		"publish *.jpg,png":            "if not, use *.png",
		"publish *.jpg, .png":          "if not, use *.png",
		"call door.open, close":        "if not, use door.close",
		"call door.open, reboot":       "Is that what you mean? If so, move it to a line of its own",
		"publish *.JPG, PNG":           "if not, use *.PNG",
		"publish fw/*.bin, Makefile":   "if not, use fw/Makefile",
		"write topic:a/*, b/*":         "if not, use topic:b/*",
		"hold backup-1,2":              "if not, use backup-2",
		"call cam1, 2, 3":              "if not, use cam3",
		"write topic:room/1,2":         "if not, use topic:room/2",
		"call door/open":               "If not, use door.open",
		"serve door/*":                 "If not, use door.*",
		"call Port:80":                 "allows nothing, because the only prefixes",
		"call :80":                     "allows nothing, because the only prefixes",
		"write topics:a":               "allows nothing, because the only prefixes",
		"keep map:a":                   "allows nothing, because the only prefixes",
		"hold lease:a":                 "allows nothing, because the only prefixes",
		"publish file:a":               "is taken literally, because the only prefixes",
		"publish port:80":              "is taken literally, because the only prefixes",
		"* Topic:a":                    "is taken literally, because the only prefixes",
		"* topic :a":                   "is taken literally, because the only prefixes",
		"call port:80-90":              "allows nothing, because a port is a number",
		"hold topic:a":                 "allows nothing, because the verb for topics",
		"publish fw-?.bin":             "only * is a wildcard",
		"write a/s[1-5]":               "only * is a wildcard",
		"write topic:a|b":              "only * is a wildcard",
		"write topic:a/>":              "only * is a wildcard",
		"write topic:home/${name}":     "the only placeholder",
		"publish *, !secret":           "only * is a wildcard",
		"write topic:a topic:b":        "is one name",
		"write a/x b/y":                "is one name",
		"publish a.bin b.bin":          "is one name",
		"write topic:home/":            "ends with a slash",
		"call p*":                      "also covers stream ports",
		"serve *1":                     "also covers stream ports",
		"write topic:a, sensors.north": "allows nothing",
	} {
		if got := slipsOf(t, rule); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", rule, got, want)
		}
	}
}

func TestOrdinaryRulesHaveNoSlips(t *testing.T) {
	for _, rule := range []string{
		"* *",
		"call 443",
		"call port:80, port:443, reboot, print*, {name}, *-{name}",
		"call reboot, door.open, door.close, lamp.*, fan",
		"write settings, readings/{name}/*, status, urls/http://x, topic:alarm, topic:home/*/setpoint, topic:living room",
		"write a/x, b/y, c/*",
		"keep readings, settings",
		"hold a, b, 1",
		"hold 1, 2, backup-1, backup-2",
		"publish *.bin, Makefile, LICENSE, NEWS",
		"call users.get, inbox",
		"call map/settings, lease/*, site/door.open",
		"write topic:live/{name}, readings/{name}/*",
		"publish firmware/*, my notes - final.txt, *.jpg, *.png, v1.2 notes/a b",
	} {
		if got := slipsOf(t, rule); got != "" {
			t.Errorf("%s: %s", rule, got)
		}
	}
}
