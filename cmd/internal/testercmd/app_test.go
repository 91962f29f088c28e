package testercmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// testerApp runs the command, and skips the test if this machine cannot make hosts.
func testerApp(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	if err := new(apptest.Config).CheckSupport(); err != nil {
		t.Skip(err)
	}
	hosttest.NewHome(t)
	code, stdout, stderr = clitest.Execute(t, "", append([]string{"tester", "app"}, args...)...)
	if strings.Contains(stderr, apptest.ErrUnsupported.Error()) {
		t.Skip(stderr)
	}
	return code, stdout, stderr
}

func TestTesterAppRejectsBadFlags(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "hosts")
	for args, want := range map[string]string{
		"--hosts 2":               "expected a command",
		"-- ./missing":            `command "./missing"`,
		"--hosts 0 -- x":          `--hosts "0": must be between 1 and 30`,
		"--duration 0s -- x":      `--duration "0s": must be between 1s and 24h`,
		"--settle 0s -- x":        `--settle "0s": must be positive`,
		"--fatal-exit 0 -- x":     `--fatal-exit "0": must be between 1 and 255`,
		"--fatal-exit 256 -- x":   `--fatal-exit "256": must be between 1 and 255`,
		"--fatal-exit 255 -- x":   "--fatal-exit needs --check",
		"--workload= -- x":        "--workload is empty",
		"--ready= -- x":           "--ready is empty",
		"--ready-timeout 0s -- x": `--ready-timeout "0s": must be positive`,
		"--from absent -- x":      "--from: ",
		"--inject fire -- x":      "--inject: unknown fault",
		"--plan absent -- x":      "--plan: ",
		"--link dsl -- x":         "must be lan or wifi",
		"--faults fire -- x":      "split,cut,loss,slow,freeze,kill,address",
	} {
		code, _, stderr := clitest.Execute(t, "", append([]string{"tester", "app", "--dir", dir}, strings.Fields(args)...)...)
		if code != cli.ExitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, stderr %s; want %s", args, code, stderr, want)
		}
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the directory was made")
	}
}

func TestTesterAppReportsAFailure(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	page := filepath.Join(dir, "run.html")
	code, stdout, stderr := testerApp(t, "--hosts", "1", "--faults", "none", "--duration", "1m", "--seed", "7", "--dir", dir, "--html", page,
		"--", "sh", "-c", `printf '\033[2Jbye'; exit 3`)
	if code != cli.ExitFailure || stderr != "zyre: the test failed\n" {
		t.Errorf("exit code %d, stderr %s", code, stderr)
	}
	for _, want := range []string{
		`s host-1  | \x1b[2Jbye` + "\n",
		"\nFAILED programs  host-1 ended with exit code 3 after ",
		` tester app --seed 7 --hosts 1 --duration 1m --faults none --dir ` + apptest.Quote(dir) + ` --from empty -- sh -c 'printf '\''\033[2Jbye'\''; exit 3'`,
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
	long.Only(t)
	if hosttest.RanInChild(t) {
		return
	}
	code, stdout, stderr := testerApp(t, "--hosts", "1", "--faults", "address", "--duration", "1s", "--dir", t.TempDir(), "--json", "true")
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
	if code != cli.ExitOK || strings.Join(types, " ") != "FAULT HEALED APP" || line.Fault != "address" || !line.OK || !strings.HasSuffix(line.Repeat, " -- true") {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
}

func TestTesterAppReplaysItsPlan(t *testing.T) {
	long.Only(t)
	dir := t.TempDir()
	plan := filepath.Join(dir, "faults.plan")
	faults := regexp.MustCompile(`(FAULT|HEALED) .*`)
	_, first, _ := testerApp(t, "--hosts", "4", "--faults", "split,freeze", "--duration", "1s", "--dir", dir, "true")
	duration := "1s"
	if longer := regexp.MustCompile(`add --plan .* --duration (\S+)`).FindStringSubmatch(first); longer != nil {
		duration = longer[1]
	}
	code, second, stderr := testerApp(t, "--plan", plan, "--dir", dir, "true")
	want := faults.FindAllString(first, -1)
	if code != cli.ExitOK || len(want) != 4 || !slices.Equal(faults.FindAllString(second, -1), want) {
		t.Errorf("first run:\n%s\nreplay, with exit code %d:\n%s%s", first, code, second, stderr)
	}
	if !strings.Contains(first, plan) || !strings.Contains(second, "--plan "+apptest.Quote(plan)+" --hosts 4 --duration "+duration+" ") {
		t.Errorf("the plan is not mentioned:\n%s%s", first, second)
	}
	code, _, stderr = testerApp(t, "--plan", plan, "--hosts", "3", "true")
	if code != cli.ExitUsage || !regexp.MustCompile(`line \d: unknown host "host-4"`).MatchString(stderr) {
		t.Errorf("with fewer hosts: exit code %d, stderr %s", code, stderr)
	}
}

func TestTesterAppChecksCommandsFirst(t *testing.T) {
	code, stdout, stderr := testerApp(t, "--workload", "./absent.sh", "true")
	if code != cli.ExitUsage || stdout != "" || !strings.Contains(stderr, "./absent.sh") {
		t.Errorf("exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
}

func TestTesterAppShowsTheLastOutputInTheVerdict(t *testing.T) {
	long.Only(t)
	args := []string{"--hosts", "1", "--faults", "none", "--duration", "1s", "--dir", t.TempDir(),
		"--settle", "2s", "--check", `printf 'lost\033\nkey-7'; exit 1`}
	_, stdout, _ := testerApp(t, append(args, "true")...)
	_, verdict, _ := strings.Cut(stdout, "\nFAILED check")
	if !strings.Contains(verdict, "Last output of --check:\n  | lost\\x1b\n  | key-7\n") {
		t.Errorf("the verdict lacks the output:\n%s", stdout)
	}
	_, stdout, _ = testerApp(t, append(args, "--json", "true")...)
	if !strings.Contains(stdout, `"output":["lost\\x1b","key-7"]`) {
		t.Errorf("the JSON verdict lacks the output:\n%s", stdout)
	}
}

func TestTesterInjectOutsideAWorkload(t *testing.T) {
	code, _, stderr := clitest.Execute(t, "", "tester", "inject", "2s", "kill", "host-1")
	if code != cli.ExitUsage || !strings.Contains(stderr, "only the --workload") {
		t.Errorf("exit code %d, stderr %s", code, stderr)
	}
}
