package bench

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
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

func TestBenchAllComparesOnlyOnTheSameMachine(t *testing.T) {
	other := thisMachine()
	other.CPU += " II"
	for name, c := range map[string]struct{ lines, want string }{
		"another computer": {machineText(t, other), "they cannot be compared"},
		"no machine":       {`{"name":"rtt_p50_64","value":3,"unit":"us"}`, "does not identify a machine"},
		"empty":            {"", "does not identify a machine"},
		"text":             {machineText(t, thisMachine()) + "\nrtt_p50 3 us", "invalid character"},
	} {
		_, err := NewSuite(SuitePlan{Compare: saved(t, c.lines)}, nil, nil)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestBenchAllPrintsChanges(t *testing.T) {
	a := Suite{machine: thisMachine()}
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

func TestMedians(t *testing.T) {
	if m := median([]float64{5, 1, 9}); m != 5 {
		t.Errorf("median %v, want 5", m)
	}
	if r := ratios([]float64{10, 30, 2}, []float64{5, 10, 4}); r != 2 {
		t.Errorf("ratio %v, want 2: the median of 2, 3 and 0.5", r)
	}
}

func TestResourcesAreMeasured(t *testing.T) {
	if got := residentBytes(); got < 1<<20 {
		t.Errorf("this process occupies %d bytes", got)
	}
	if got := lifecycle.CPUTime(); got <= 0 {
		t.Errorf("this process has used %v", got)
	}
	if err := lifecycle.EnoughFiles(2); err != nil {
		t.Errorf("two nodes: %v", err)
	}
}
