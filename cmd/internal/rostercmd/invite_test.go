package rostercmd

import (
	"strings"
	"testing"
)

func TestPeersToPrint(t *testing.T) {
	for all, want := range map[string]string{
		"tcp://gw.example:7|k tcp://10.0.0.1:7|k tcp://10.0.0.2:7|k tcp://[fe80::1]:7|k tcp://127.0.0.1:7|k": "tcp://gw.example:7|k tcp://10.0.0.1:7|k tcp://10.0.0.2:7|k",

		"tcp://[fd00::1]:7|k tcp://[fd00::2]:7|k tcp://[fd01::1]:7|k": "tcp://[fd00::1]:7|k tcp://[fd01::1]:7|k",
		"tcp://[fe80::1]:7|k tcp://127.0.0.1:7|k":                     "tcp://[fe80::1]:7|k",
	} {
		if got := strings.Join(peersToPrint(strings.Fields(all)), " "); got != want {
			t.Errorf("of %s, it prints %s", all, got)
		}
	}
}
