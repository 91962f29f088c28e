package zone

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestFormatAndStrip(t *testing.T) {
	for host, want := range map[string]string{
		"10.0.0.1":           "tcp://10.0.0.1:7",
		"fd00::1":            "tcp://[fd00::1]:7",
		"fe80::1%eth0.5":     "tcp://[fe80::1%eth0.5]:7",
		"fe80::1%12":         "tcp://[fe80::1%12]:7",
		"fe80::1%Ethernet 2": "tcp://[fe80::1]:7",
	} {
		ep := zre.Endpoint{Host: host, Port: 7}
		check.Equal(t, "Format", Format(ep), want)
		check.Equal(t, "Strip", Strip(want), ep.String())
	}
	check.Equal(t, "Strip of a malformed endpoint", Strip("]%"), "]%")
}
