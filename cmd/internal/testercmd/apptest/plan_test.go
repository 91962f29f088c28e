package apptest

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func mustParsePlan(t *testing.T, text string) *Plan {
	t.Helper()
	plan, err := parsePlan(text, 0, 0)
	check.NoError(t, err)
	return plan
}

func wantSamePlan(t *testing.T, got, want *Plan) {
	t.Helper()
	for _, plan := range []*Plan{got, want} {
		plan.Path = ""
		for i := range plan.Faults {
			plan.Faults[i].line = 0
		}
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got\n%v\nwant\n%v", got, want)
	}
}

// The sample was saved by "zyre tester app --seed 1 --duration 10s --faults all,delay". Never rewrite it.
func TestPlanVersion1Opens(t *testing.T) {
	sample, err := os.ReadFile("testdata/version-1.plan")
	check.NoError(t, err)
	utf16 := []byte{0xff, 0xfe}
	for _, b := range sample {
		utf16 = append(utf16, b, 0)
	}
	windows := "\ufeff" + strings.ReplaceAll(string(sample), "\n", "\r\n")
	cfg := Config{Seed: 1, Hosts: 3, Duration: 10 * time.Second}
	cfg.Kinds, err = ParseKinds("all,delay", cfg.Hosts)
	check.NoError(t, err)
	for _, content := range [][]byte{sample, utf16, []byte(windows)} {
		path := filepath.Join(t.TempDir(), "copy.plan")
		check.NoError(t, os.WriteFile(path, content, 0o644))
		plan, err := ReadPlan(path, 0, 0)
		check.NoError(t, err)
		wantSamePlan(t, plan, cfg.effectivePlan())
	}
}

func TestEveryScheduleCanBeReplayed(t *testing.T) {
	configs := []Config{{Hosts: 1, Duration: MinDuration}, {Hosts: MaxHosts, Duration: MaxDuration, Kinds: []Kind{Loss, Kill, Delay}}}
	configs = long.Pick(configs[:1], configs)
	for seed := range long.Pick(20, 100) {
		duration := time.Duration(1+seed) * time.Second
		configs = append(configs, Config{Seed: uint64(seed), Hosts: 2 + seed%(MaxHosts-1), Duration: duration, Kinds: allKinds})
	}
	for _, cfg := range configs {
		plan := cfg.effectivePlan()
		wantSamePlan(t, mustParsePlan(t, plan.String()), plan)
	}
}

func TestPlanShorthands(t *testing.T) {
	got := mustParsePlan(t, "5\t1m Crash Host-1, host-2,host-3 # all\n\n0 1,5s partition host-2\n1s 2s split host-1|host-3\n2s 3s latency host-1 1s")
	wantSamePlan(t, got, mustParsePlan(t, `hosts 3
		duration 62s
		0s 1.5s split host-2 | host-1 host-3
		1s 2s split host-1 | host-3
		2s 3s delay host-1 1s 0s
		5s 60s kill host-1 host-2 host-3`))
}

func TestASplitIncludesTheWorkloadOnlyByName(t *testing.T) {
	for line, want := range map[string]string{
		"host-1":          "host-1 | host-2 host-3",
		"workload":        "workload | host-1 host-2 host-3",
		"host-1,Workload": "host-1 workload | host-2 host-3",
		"host-1|workload": "host-1 | workload",
	} {
		if got := mustParsePlan(t, "1s 2s split "+line).Faults[0].arguments(); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestAPlanThatNamesTheWorkloadNeedsOne(t *testing.T) {
	cfg := Config{Command: []string{"true"}, Plan: mustParsePlan(t, "1s 2s split host-1 | workload")}
	if err := cfg.CheckCommands(); err == nil || !strings.Contains(err.Error(), "pass --workload") {
		t.Errorf("got %v", err)
	}
}

func TestBadPlansAreRejected(t *testing.T) {
	for text, want := range map[string]string{
		"# nothing":                                  "the plan is empty",
		"\n# comment\n1s 2s kill host-4":             `line 3: unknown host "host-4"`,
		"hosts 1\n1s 2s kill host-2":                 `line 2: unknown host "host-2"`,
		"1s 2s kill host-0":                          "line 1: unknown host",
		"1s 2s kill 1":                               "line 1: unknown host",
		"1s 2s kill":                                 "line 1: no host is specified",
		"1s 2s \x1bfire host-1":                      `line 1: unknown fault "\x1bfire"`,
		"kill host-1":                                "line 1: cannot parse",
		"1s kill host-1":                             "line 1: invalid end time",
		"2s 1s kill host-1":                          "line 1: invalid end time",
		"-1s 1s kill host-1":                         "line 1: invalid start time",
		"1s 25h kill host-1":                         "line 1: invalid end time",
		"1s 2s cut host-1":                           "line 1: a cut needs",
		"1s 2s cut host-1 host-1":                    "line 1: host-1 is listed twice",
		"1s 2s split host-1 |":                       "line 1: a split needs",
		"1 2 split host-1|host-2|host-3":             "line 1: a split has two sides",
		"1s 2s loss 101%":                            "line 1: invalid loss",
		"1s 2s loss 1 0%":                            "line 1: invalid loss",
		"1s 2s loss host-1 5%":                       "applies to all hosts",
		"1s 2s slow host-1 64":                       "line 1: invalid bandwidth",
		"1s 2s delay host-1":                         "line 1: a delay needs",
		"1s 2s delay host-1 100":                     "line 1: invalid latency",
		"1s 2s delay host-1 1ms 2ms":                 "line 1: invalid jitter",
		"inject on":                                  "line 1: invalid setting",
		"1s 2s kill workload":                        "line 1: kill cannot be applied to the workload",
		"1s 2s reset host-1 workload":                "line 1: reset cannot be applied to the workload",
		"1s 2s cut workload workload":                "line 1: workload is listed twice",
		"1s 2s loss workload host-1 5%":              "or to the workload alone",
		"1s 2s split host-1 host-2 host-3":           "line 1: a split needs",
		"1 3 loss workload 1%\n2 4 loss workload 2%": "line 2: loss overlaps with the loss on line 1 for workload",
		"zyre-plan 4":                                "line 1: unsupported plan version",
		"hosts 31":                                   "line 1: invalid number of hosts",
		"1s 2s loss 1%\nhosts 2":                     `line 2: "hosts" may appear only once`,
		"duration 1s\n1s 2s loss 1%":                 "line 2: the fault ends at 2s",
		"1 3 power host-1\n2 4 restart host-1":       "line 2: restart overlaps with the power on line 1",
		"2 4 freeze host-1\n1 3 kill host-1":         "line 1: freeze overlaps with the kill on line 2",
		strings.Repeat("x", maxPlanLine+1):           "line 1: the line is longer",
	} {
		if _, err := parsePlan(text, 0, 0); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %s", text, err, want)
		}
	}
}

func TestSavePlanKeepsTheEditedFile(t *testing.T) {
	hosttest.NewHome(t)
	cfg := Config{Hosts: 1, Duration: MinDuration, Dir: t.TempDir()}
	path, err := cfg.SavePlan()
	check.NoError(t, err)
	const edited = "1s 2s kill host-1 # my comment\n"
	check.NoError(t, os.WriteFile(path, []byte(edited), 0o644))
	cfg.Plan, err = ReadPlan(path, 0, 0)
	check.NoError(t, err)
	again, err := cfg.SavePlan()
	check.NoError(t, err)
	if content, _ := os.ReadFile(path); string(content) != edited || again == path {
		t.Errorf("saved in %s, and %s contains %q", again, path, content)
	}
}

func TestAPlanUsesTheOldestPossibleVersion(t *testing.T) {
	for text, want := range map[string]string{
		"1 2 kill host-1": "1", "1 2 restart host-1": "2", "1 2 reset host-1": "2", "1 2 power host-1": "2", "inject off": "2",
		"1 2 split host-1": "1", "1 2 loss 5%": "1", "1 2 split host-1 | workload": "3", "1 2 cut workload host-1": "3",
		"1 2 slow workload 8kbit/s": "3", "1 2 delay workload 1s": "3", "inject off\n1 2 loss workload 20%": "3",
	} {
		plan := mustParsePlan(t, text)
		if !strings.HasPrefix(plan.String(), "zyre-plan "+want+"\n") {
			t.Errorf("%q: want version %s:\n%v", text, want, plan)
		}
		wantSamePlan(t, mustParsePlan(t, plan.String()), plan)
	}
}

func TestThePlanCacheIsLimited(t *testing.T) {
	hosttest.NewHome(t)
	cfg := Config{Hosts: 1, Duration: MinDuration}
	path, err := cfg.SavePlan()
	check.NoError(t, err)
	for i := range maxCachedPlans {
		old := filepath.Join(filepath.Dir(path), fmt.Sprint(i, ".plan"))
		check.NoError(t, os.WriteFile(old, nil, 0o644))
		check.NoError(t, os.Chtimes(old, time.Time{}, time.Now().Add(-time.Hour)))
	}
	_, err = cfg.SavePlan()
	check.NoError(t, err)
	_, err = ReadPlan(path, 0, 0)
	check.NoError(t, err)
	if entries, _ := os.ReadDir(filepath.Dir(path)); len(entries) != maxCachedPlans {
		t.Errorf("the cache contains %d plans", len(entries))
	}
}
