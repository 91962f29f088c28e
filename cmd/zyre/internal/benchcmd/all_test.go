package benchcmd

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// saved returns a file with the lines of an earlier run.
func saved(t *testing.T, lines ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "before.json")
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func machineText(t *testing.T, m machine) string {
	t.Helper()
	var b strings.Builder
	p := console.NewPrinter(&b, true)
	p.Object(machineLine{m})
	if err := p.Flush(); err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(b.String())
}

func TestBenchAllComparesOnOneComputerOnly(t *testing.T) {
	other := thisMachine()
	other.CPU += " II"
	for name, c := range map[string]struct{ lines, want string }{
		"another computer": {machineText(t, other), "they cannot be compared"},
		"no machine":       {`{"name":"rtt_p50_64","value":3,"unit":"us"}`, "names no machine"},
		"empty":            {"", "names no machine"},
		"text":             {machineText(t, thisMachine()) + "\nrtt_p50 3 us", "invalid character"},
	} {
		code, stdout, stderr := clitest.Execute(t, "", "bench", "all", "--compare", saved(t, c.lines))
		if code != cli.ExitFailure || stdout != "" || !strings.Contains(stderr, c.want) {
			t.Errorf("%s: exit code %d, stdout %q, stderr %q", name, code, stdout, stderr)
		}
	}
}

func TestBenchAllWantsItsOptions(t *testing.T) {
	for _, c := range [][]string{
		{"want 1 or more", "--rounds", "0"},
		{"want 1 or more", "--scale", "-1"},
		{"want a program", "--against", "no-such-program"},
		{"want a program", "--against-curve", "no-such-program"},
	} {
		code, stdout, stderr := clitest.Execute(t, "", append([]string{"bench", "all"}, c[1:]...)...)
		if code != cli.ExitUsage || stdout != "" || !strings.Contains(stderr, c[0]) {
			t.Errorf("%v: exit code %d, stdout %q, stderr %q", c[1:], code, stdout, stderr)
		}
	}
}

func TestBenchAllPrintsChanges(t *testing.T) {
	a := benchAllRun{machine: thisMachine()}
	path := saved(t, "\ufeff"+machineText(t, a.machine)+"\r", `{"name":"rtt_p50_64","value":40,"unit":"us"}`)
	if err := a.readBaseline(path); err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	a.out = console.NewPrinter(&b, false)
	a.figure("rtt_p50_64", 30, 0, "us")
	a.figure("rtt_p99_64", 50, 0, "us") // the earlier run lacks this figure
	if err := a.out.Flush(); err != nil {
		t.Fatal(err)
	}
	if want := "rtt_p50_64 30 us\nrtt_p50_64_change -25.0 %\nrtt_p99_64 50 us\n"; b.String() != want {
		t.Errorf("printed %q, want %q", b.String(), want)
	}
}

// "bench floor" plays the other program, as it prints the same figures.
func TestBenchBesideMeasuresInTurn(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the other program is a shell script")
	}
	t.Setenv(clitest.AsProgram, "yes")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	other := filepath.Join(t.TempDir(), "other")
	script := "#!/bin/sh\nexec '" + self + "' bench floor \"$@\"\n"
	if err := os.WriteFile(other, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, what := range []struct{ name, of string }{{"whisper_rate", "rate"}, {"rtt_p50", "rtt"}} {
		var b, progress strings.Builder
		a := benchAllRun{plan: benchAllPlan{rounds: 2, against: other}, out: console.NewPrinter(&b, false), progress: &progress}
		if err := a.compareWithFloor(t.Context(), "64", what.name, what.of, "300", "64"); err != nil {
			t.Fatal(err)
		}
		if err := a.out.Flush(); err != nil {
			t.Fatal(err)
		}
		unit := map[string]string{"rate": "msg/s", "rtt": "us"}[what.of]
		n := what.name + "_64"
		wantFigures(t, b.String(), n+` \d+ `+unit, n+`_floor \d+ `+unit, n+`_of_floor \d+\.\d\d times`,
			n+`_against \d+ `+unit, n+`_of_against \d+\.\d\d times`)
	}
}

func TestBenchEncryptedMeasuresInTurn(t *testing.T) {
	t.Setenv(clitest.AsProgram, "yes")
	var b, progress strings.Builder
	a := benchAllRun{plan: benchAllPlan{rounds: 1, scale: 1}, out: console.NewPrinter(&b, false), progress: &progress}
	if err := a.compareEncrypted(t.Context(), "64", "whisper_rate", "rate", 300, "64"); err != nil {
		t.Fatal(err)
	}
	if err := a.out.Flush(); err != nil {
		t.Fatal(err)
	}
	n := "whisper_rate_64_encrypted"
	wantFigures(t, b.String(), n+` \d+ msg/s`, n+`_plain \d+ msg/s`, n+`_of_plain \d+\.\d\d times`,
		n+`_tls \d+ msg/s`, n+`_of_tls \d+\.\d\d times`)
}

func TestMedians(t *testing.T) {
	if m := median([]float64{5, 1, 9}); m != 5 {
		t.Errorf("median %v, want 5", m)
	}
	if r := ratios([]float64{10, 30, 2}, []float64{5, 10, 4}); r != 2 {
		t.Errorf("ratio %v, want 2: the median of 2, 3 and 0.5", r)
	}
}

func TestBenchMeshInProcesses(t *testing.T) {
	t.Setenv(clitest.AsProgram, "yes")
	code, stdout, stderr := clitest.Execute(t, "", "bench", "mesh", "5", "1", "--processes", "2", "--detail")
	if code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	wantFigures(t, stdout, `mesh_ready 5 of 5 nodes in \d+ ms`, `mesh_rss \d+ KiB/node`, `mesh_idle_cpu \d+\.\d %`,
		`mesh_goroutines \d+\.\d /node`, `mesh_files \d+\.\d /node`, `mesh_beacons \d+\.\d heard/s/node`)
}

func TestBenchLoad(t *testing.T) {
	long.Only(t)
	if runtime.GOOS == "windows" {
		t.Skip("no process can be stopped there")
	}
	t.Setenv(clitest.AsProgram, "yes")
	code, stdout, stderr := clitest.Execute(t, "", "bench", "load", "4", "1")
	if code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	var want []string
	for _, name := range []string{"load", "beset"} {
		want = append(want, name+`_p50 \d+ us`, name+`_p99 \d+ us`, name+`_p99.9 \d+ us`, name+`_shouts [1-9]\d* shouts/s`)
	}
	wantFigures(t, stdout, want...)
}

func TestBenchProfile(t *testing.T) {
	t.Setenv(clitest.AsProgram, "yes")
	path := filepath.Join(t.TempDir(), "cpu.prof")
	if code, _, stderr := clitest.Execute(t, "", "bench", "floor", "rate", "2000", "64", "--cpu-profile", path); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	if profile, err := os.ReadFile(path); err != nil || len(profile) == 0 {
		t.Errorf("a profile of %d bytes, %v", len(profile), err)
	}
}
