package menu

import (
	"os"
	"strings"
	"testing"
)

func TestConfusedCommandsGetAHint(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("firmware.bin", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"publish home/temperature 21.5": "zyre-device pub TOPIC TEXT",
		"publish firmware.bin missing":  "",
		"publish missing":               "",
		"publish *.bin *.sig":           "",
		"pub firmware.bin":              "zyre-device publish FILE",
		"pub firmware.bin ready":        "",
		"pub .":                         "",
		"receive home/#":                "zyre-device sub FILTER",
		"receive c++":                   "",
		"listen home/+/temperature":     "zyre-device sub FILTER",
		"ping bob":                      "zyre-device peers",
		"ping":                          "",
		"listen":                        "",
	} {
		root := New("zyre-device", Large{})
		var stderr strings.Builder
		root.SetErr(&stderr)
		cmd, args, err := root.Find(strings.Fields(line))
		if err != nil {
			t.Fatal(err)
		}
		err = cmd.ValidateArgs(args)
		if isInvalid := strings.HasPrefix(line, "listen ") || line == "ping bob"; isInvalid != (err != nil) {
			t.Errorf("%s: error %v", line, err)
		}
		if want == "" && stderr.Len() > 0 {
			t.Errorf("%s: unexpected hint %q", line, &stderr)
		}
		if !strings.Contains(stderr.String(), want) {
			t.Errorf("%s: hint %q, want %q", line, &stderr, want)
		}
	}
}
