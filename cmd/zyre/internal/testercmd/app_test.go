package testercmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/app/apptest"
)

// testerApp runs the command, and skips the test if this computer cannot make hosts.
func testerApp(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	if err := apptest.CheckSupport(); err != nil {
		t.Skip(err)
	}
	code, stdout, stderr = clitest.Execute(t, "", append([]string{"tester", "app"}, args...)...)
	if strings.Contains(stderr, apptest.ErrUnsupported.Error()) {
		t.Skip(stderr)
	}
	return code, stdout, stderr
}

func TestTesterAppRefusesBeforeItMakesAnything(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "hosts")
	for args, want := range map[string]string{
		"--hosts 2":          "want a command",
		"-- ./missing":       `command "./missing"`,
		"--hosts 0 -- x":     "--hosts 0: want 1 to 30",
		"--duration 0s -- x": "--duration 0s: want 1s to 24h",
		"--settle 0s -- x":   "--settle 0s: want more",
		"--link dsl -- x":    "want lan or wifi",
		"--faults fire -- x": "split,cut,loss,slow,freeze,kill,address",
	} {
		code, _, stderr := clitest.Execute(t, "", append([]string{"tester", "app", "--dir", dir}, strings.Fields(args)...)...)
		if code != cli.ExitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, stderr %s; want %s", args, code, stderr, want)
		}
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the folder was made")
	}
}

func TestTesterAppReportsAFailure(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	page := filepath.Join(dir, "run.html")
	code, stdout, stderr := testerApp(t, "--hosts", "1", "--faults", "none", "--duration", "1m", "--seed", "7", "--dir", dir, "--html", page,
		"--", "sh", "-c", `printf '\033[2Jbye'; exit 3`)
	if code != cli.ExitFailure || stderr != "zyre: the test has failed\n" {
		t.Errorf("exit code %d, stderr %s", code, stderr)
	}
	for _, want := range []string{
		`s host-1  | \x1b[2Jbye` + "\n",
		"\nFAILED programs  host-1 ended with exit code 3 after ",
		`zyre tester app --seed 7 --hosts 1 --duration 1m --faults none --dir ` + apptest.Quote(dir) + ` -- sh -c 'printf '\''\033[2Jbye'\''; exit 3'`,
	} {
		if !strings.Contains(stdout, want) {
			t.Errorf("stdout lacks %q:\n%s", want, stdout)
		}
	}
	if text, err := os.ReadFile(page); !strings.Contains(string(text), `<td>host-1<td>\x1b[2Jbye`) {
		t.Errorf("the page: %v\n%s", err, text)
	}
}

func TestTesterAppAsJSON(t *testing.T) {
	code, stdout, stderr := testerApp(t, "--hosts", "1", "--faults", "address", "--duration", "1s", "--json", "true")
	var types []string
	var line struct {
		Type, Fault, Repeat string
		OK                  bool
	}
	for text := range strings.Lines(stdout) {
		if err := json.Unmarshal([]byte(text), &line); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
		if line.Type != "NOTE" {
			types = append(types, line.Type)
		}
	}
	if code != cli.ExitOK || strings.Join(types, " ") != "FAULT APP" || line.Fault != "address" || !line.OK || !strings.HasSuffix(line.Repeat, " -- true") {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
}
