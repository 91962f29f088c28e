package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/gossip/swim"
)

// swimKeyFile creates a key file that only its owner can read.
func swimKeyFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestSwimFlags(t *testing.T) {
	key := swimKeyFile(t, "MDEyMzQ1Njc4OWFiY2RlZg==\n")
	for _, tt := range []struct {
		args []string
		bind string
	}{
		{[]string{"--swim", "7946"}, ":7946"},
		{[]string{"--swim", "0"}, ":0"},
		{[]string{"--swim", "10.0.0.1:7947"}, "10.0.0.1:7947"},
		{[]string{"--swim", "[::1]:0"}, "[::1]:0"},
		{[]string{"--swim-join", "10.0.0.1"}, ""},
		{[]string{"--swim-join", "seed.example:7946", "--swim-join", "fe80::1", "--swim-key-file", key}, ""},
	} {
		cfg, err := parse(t, tt.args...)
		if err != nil || cfg.Swim == nil || cfg.Swim.Bind != tt.bind || cfg.Swim.Driver != swim.Driver {
			t.Errorf("%v: %+v, %v", tt.args, cfg.Swim, err)
		}
	}
	cfg, err := parse(t, "--swim", "1", "--swim-join", "a", "--swim-join", "b:2", "--swim-key-file", key)
	if err != nil || strings.Join(cfg.Swim.Seeds, " ") != "a b:2" || string(cfg.Swim.Key) != "0123456789abcdef" {
		t.Errorf("%+v, %v", cfg.Swim, err)
	}
	if cfg, err := parse(t); err != nil || cfg.Swim != nil {
		t.Errorf("without a flag: %+v, %v", cfg.Swim, err)
	}
}
