package cli

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"testing"
)

func TestMissingAndAvailableInterfacesAreListed(t *testing.T) {
	missing, have := missingInterfaces("lo,nosuch9,127.0.0.1,!nosuch8,no*")
	if !slices.Equal(missing, []string{"nosuch9", "no*"}) || len(have) == 0 {
		t.Errorf("missing %q, have %q", missing, have)
	}
	if missing, _ := missingInterfaces("*"); missing != nil {
		t.Errorf("* misses %q", missing)
	}
	var logs bytes.Buffer
	f := MeshFlags{Interface: "nosuch9", LogLevel: slog.LevelWarn, interval: 1e9, evasive: 1e9, expired: 2e9, Port: 1}
	if _, err := f.Config(&logs); err != nil {
		t.Fatal(err)
	}
	if s := logs.String(); !strings.Contains(s, "want=nosuch9 have=") || !strings.Contains(s, have[0]) {
		t.Errorf("the log has %q", s)
	}
}
