package cli

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

func TestAdvertiseForms(t *testing.T) {
	for address, want := range map[string]string{
		"192.0.2.7":              "tcp://192.0.2.7:*",
		"gate.example":           "tcp://gate.example:*",
		"tcp://gate.example":     "tcp://gate.example:*",
		"192.0.2.7:41000":        "tcp://192.0.2.7:41000",
		"TCP://192.0.2.7:41000/": "tcp://192.0.2.7:41000",
		"2001:db8::1":            "tcp://[2001:db8::1]:*",
		"[2001:db8::1]":          "tcp://[2001:db8::1]:*",
		"[2001:db8::1]:41000":    "tcp://[2001:db8::1]:41000",
	} {
		cfg, err := configOf(t, "--advertise", address)
		if err != nil || !slices.Equal(cfg.Advertise, []string{want}) {
			t.Errorf("%q: got %q, %v; want %q", address, cfg.Advertise, err, want)
		}
	}
	for _, address := range []string{"", "41000", ":41000", "0.0.0.0:41000", "::", "*:41000", "gate:0", "gate:70000", "gate:", "udp://gate:1", "a b"} {
		_, err := configOf(t, "--advertise", address)
		if _, ok := errors.AsType[*console.UsageError](err); !ok || !strings.HasPrefix(err.Error(), "--advertise") {
			t.Errorf("%q: got %v, want a usage error that names the flag", address, err)
		}
	}
}

func TestRelayAndNoReverse(t *testing.T) {
	for _, c := range []struct {
		variable string
		args     []string
		want     bool
	}{
		{"", nil, false},
		{"", []string{"--relay", "--no-reverse"}, true},
		{"1", nil, true},
		{"0", nil, false},
		{"1", []string{"--relay=0", "--no-reverse=0"}, false},
	} {
		t.Setenv("ZYRE_RELAY", c.variable)
		t.Setenv("ZYRE_NO_REVERSE", c.variable)
		cfg, err := configOf(t, c.args...)
		if err != nil || cfg.Relay != c.want || cfg.NoReverse != c.want {
			t.Errorf("%+v: got Relay %t, NoReverse %t, error %v", c, cfg.Relay, cfg.NoReverse, err)
		}
	}
	t.Setenv("ZYRE_RELAY", "gateway")
	const want = `ZYRE_RELAY "gateway": must be true or false; it sets --relay`
	if _, err := configOf(t); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
