package apptest

import (
	"os"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestFaultsInTheWorkloadsScriptsAreAnnounced(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"cut.sh":  `"$ZYRE" tester inject "$length" power host-1`,
		"lag.py":  `subprocess.run(["zyre", "tester", "inject", "2s", "delay", host, "1s"])`,
		"kill.sh": "# needs no power\nzyre tester inject 2s kill host-1",
	} {
		check.NoError(t, os.WriteFile(name, []byte(text), 0o755))
	}
	for workload, want := range map[string][]Kind{
		"./cut.sh; ./cut.sh":           {Power},
		`python3 "$PWD"/lag.py`:        {Delay},
		`sh "$PWD/cut.sh" & ./lag.py`:  {Power, Delay},
		`"$ZYRE_TESTER_CWD/cut.sh"`:    {Power},
		"./kill.sh . /dev/zero absent": nil,
	} {
		cfg := Config{Workload: workload}
		if cfg.AnnounceInjections(); !slices.Equal(cfg.Inject, want) {
			t.Errorf("%s: got %v, want %v", workload, cfg.Inject, want)
		}
	}
}
