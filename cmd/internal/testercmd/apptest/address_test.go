package apptest

import (
	"strings"
	"testing"
)

func TestAnInjectionCanNameHostsByAddress(t *testing.T) {
	for line, want := range map[string]string{
		"kill 10.77.0.1":                   "host-1",
		"kill ::ffff:10.77.0.3":            "host-3",
		"kill 10.77.0.52,10.77.0.153":      "host-2 host-3",
		"split 10.77.0.5|10.77.0.1 host-2": "workload | host-1 host-2",
		"slow 10.77.0.2 256kbit/s":         "host-2 256kbit/s",
		"delay 10.77.0.2 10.5ms":           "host-2 10.5ms 0s",
	} {
		f, _, err := parseInjection("1s "+line, 3)
		if err != nil || f.arguments() != want {
			t.Errorf("%s: got %+v and the error %v, want %s", line, f, err, want)
		}
	}
	for line, want := range map[string]string{
		"kill 10.77.0.0":        "no host has the address",
		"kill 10.77.0.4":        "no host has the address",
		"kill 10.77.0.201":      "no host has the address",
		"kill 127.0.0.1":        "10.77.0.1 to 10.77.0.3",
		"kill 10.77.0.5":        "cannot be applied to the workload",
		"kill 10.77.0.1 host-1": "listed twice",
	} {
		if _, _, err := parseInjection("1s "+line, 3); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", line, err, want)
		}
	}
}
