//go:build long && unix

// These tests run the recipes of docs/guide/farm.md as printed, on two workers, and compare their
// JUnit reports and merged coverage with those of a local run. They need git, gotestsum, Python with venv,
// setuptools, wheel, pytest and coverage, Node with npm, and lcov. Run them with .ci/run recipes.

package farm

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

var program = flag.String("program", "", "absolute path of the zyre `program`")

// projectDir is the name of each project's directory. The recipes must quote its space.
const projectDir = "my shop"

// A recipeProject is an archive in testdata, and what its recipe must report for it.
type recipeProject struct {
	name, archive string
	section       string         // of the guide
	env           string         // a variable that the caller has, but not the workers
	local         string         // runs all tests without a farm, writes local.xml, and prints the coverage
	total         string         // matches the total coverage in that output
	jobs          map[string]int // the number of jobs with each result
	tests         map[string]int // the number of test cases with each verdict
}

const (
	localPython = `python3 -m coverage run -m pytest --continue-on-collection-errors --junitxml=local.xml
		python3 -m coverage report --omit='*/site-packages/*,*/dist-packages/*'`
	localNode = `node --test --experimental-test-coverage --test-reporter=junit --test-reporter-destination=local.xml \
		--test-reporter=lcov --test-reporter-destination=local.info; lcov --summary local.info`
)

var projects = []recipeProject{
	{
		name: "Go", archive: "Go.txt", section: "Go", env: "GOFLAGS=-tags=slow " + os.Getenv("GOFLAGS"),
		local: "gotestsum --junitfile=local.xml -- -coverprofile=local.out ./...; go tool cover -func local.out",
		total: `total:.*%`,
		jobs:  map[string]int{"ok": 3, "FAILED": 2},
		tests: map[string]int{"passed": 4, "failed": 2, "skipped": 1},
	},
	{
		name: "PythonPackage", archive: "PythonPackage.txt", section: "Python", env: "PYTHONPATH=src",
		local: localPython, total: `TOTAL.*%`,
		jobs:  map[string]int{"ok": 3, "FAILED": 2},
		tests: map[string]int{"passed": 4, "failed": 1, "error": 1, "skipped": 2},
	},
	{
		name: "PythonScripts", archive: "PythonScripts.txt", section: "Python",
		local: localPython, total: `TOTAL.*%`,
		jobs:  map[string]int{"ok": 2},
		tests: map[string]int{"passed": 2},
	},
	{
		name: "PythonOptions", archive: "PythonOptions.txt", section: "Python",
		local: localPython, total: `TOTAL.*%`,
		jobs:  map[string]int{"ok": 3, "FAILED": 1},
		tests: map[string]int{"passed": 3, "failed": 1},
	},
	{
		name: "PythonPathsInOptions", archive: "PythonOptions.txt", section: "Python",
		env:   "PYTEST_ADDOPTS=--rootdir=tests tests/test_stock.py tests/test_cart.py::test_total",
		local: localPython, total: `TOTAL.*%`,
		jobs:  map[string]int{"ok": 2},
		tests: map[string]int{"passed": 2},
	},
	{
		name: "Node", archive: "Node.txt", section: "Node",
		local: "npm install --no-package-lock; " + localNode, total: `lines\.+: .*% .*`,
		jobs:  map[string]int{"ok": 4, "FAILED": 2},
		tests: map[string]int{"passed": 5, "failed": 2, "skipped": 1},
	},
	{
		name: "NodeWithLockFile", archive: "Node.txt", section: "Node",
		local: "npm install; " + localNode, total: `lines\.+: .*% .*`,
		jobs:  map[string]int{"ok": 4, "FAILED": 2},
		tests: map[string]int{"passed": 5, "failed": 2, "skipped": 1},
	},
}

func TestRecipes(t *testing.T) {
	for _, project := range projects {
		t.Run(project.name, func(t *testing.T) {
			t.Parallel()
			sh := newShell(t)
			unpack(t, "testdata/"+project.archive, sh.dir)
			local, _ := sh.command("git init -q; "+project.local, project.env).CombinedOutput()
			t.Logf("local run:\n%s", local)
			want := readReport(t, filepath.Join(sh.dir, "local.xml"))

			serve, call := recipe(t, project.section)
			for range 2 {
				worker := sh.command("exec " + strings.Replace(serve, " -- ", " --json -- ", 1))
				worker.Dir = t.TempDir()
				hosttest.Start(t, worker).AwaitReady()
			}
			farm, _ := sh.command(call, project.env).CombinedOutput()
			t.Logf("farm run:\n%s", farm)
			got := readReport(t, filepath.Join(sh.dir, "report.xml"))

			if !slices.Equal(got, want) {
				t.Errorf("the farm reports\n%q\nbut a local run reports\n%q", got, want)
			}
			project.checkCounts(t, farm, got)
			total := regexp.MustCompile(project.total)
			if want := total.Find(local); want == nil || !bytes.Equal(total.Find(farm), want) {
				t.Errorf("the merged coverage is %q, but the local one is %q", total.Find(farm), want)
			}
		})
	}
}

// checkCounts detects tests that both the farm and the local run have missed.
func (p recipeProject) checkCounts(t *testing.T, output []byte, cases []testCase) {
	jobs, tests := map[string]int{}, map[string]int{}
	for _, job := range regexp.MustCompile(`(?m)^=== (ok|FAILED) .* \(on `).FindAllSubmatch(output, -1) {
		jobs[string(job[1])]++
	}
	for _, c := range cases {
		tests[c.verdict]++
	}
	if !maps.Equal(jobs, p.jobs) || !maps.Equal(tests, p.tests) {
		t.Errorf("got jobs %v and tests %v, want %v and %v", jobs, tests, p.jobs, p.tests)
	}
}

// Even without set -e, a listing that fails must stop the recipe, or an empty run would succeed.
func TestFailedListingStopsRecipe(t *testing.T) {
	for _, c := range []struct{ section, file, content, message string }{
		{"Go", "go.mod", "misspelled directive", "unknown directive"},
		{"Python", "conftest.py", "import absent_module", "absent_module"},
		{"Python", "shop.py", "", "NO_TESTS_COLLECTED"},
	} {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			sh := newShell(t)
			hosttest.WriteFile(t, filepath.Join(sh.dir, c.file), c.content)
			_, call := recipe(t, c.section)
			out, err := sh.command(call).CombinedOutput()
			if err == nil || !bytes.Contains(out, []byte(c.message)) || bytes.Contains(out, []byte("zyre:")) {
				t.Errorf("want a failure with %q before zyre runs, got %v:\n%s", c.message, err, out)
			}
		})
	}
}

// Python also ends a line at CR, so a worker could otherwise choose the file that coverage overwrites.
func TestRecipeKeepsWorkersFromConfiguringCoverage(t *testing.T) {
	sh := newShell(t)
	hosttest.WriteFile(t, filepath.Join(sh.dir, "zyre-results/1/.venv/out-1/root"), "/w\r[run]\rdata_file=precious\n")
	hosttest.WriteFile(t, filepath.Join(sh.dir, "precious"), "intact")
	hosttest.WriteFile(t, filepath.Join(sh.dir, "shop.py"), "pass\n")
	_, call := recipe(t, "Python")
	_, merge, _ := strings.Cut(call, "< jobs.txt\n")
	out, err := sh.command("(python3 -m coverage run -p --data-file=zyre-results/1/.venv/out-1/.coverage shop.py\n" + merge).CombinedOutput()
	if got := readFile(t, filepath.Join(sh.dir, "precious")); got != "intact" || err != nil {
		t.Errorf("the file contains %.20q; %v:\n%s", got, err, out)
	}
}

// recipe returns the two blocks in a section of the guide, changed to use a private beacon port.
func recipe(t *testing.T, section string) (serve, call string) {
	guide, err := os.ReadFile("../../../docs/guide/farm.md")
	blocks := regexp.MustCompile("(?s)\n### " + section + "\n.*?```shell\n(.*?)```.*?```shell\n(.*?)```").FindStringSubmatch(string(guide))
	if blocks == nil {
		t.Fatalf("no recipe for %s: %v", section, err)
	}
	port := fmt.Sprintf("--port %d ", hosttest.FreePort(t))
	private := strings.NewReplacer("zyre serve ", "zyre serve "+port, "zyre call ", "zyre call --wait 1m "+port)
	return private.Replace(blocks[1]), private.Replace(blocks[2])
}

// unpack writes the files of an archive, in which a line "-- NAME --" begins each file.
func unpack(t *testing.T, archive, dir string) {
	text, err := os.ReadFile(archive)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range strings.Split("\n"+string(text), "\n-- ")[1:] {
		name, content, _ := strings.Cut(file, " --\n")
		hosttest.WriteFile(t, filepath.Join(dir, name), content+"\n")
	}
}

// A shell runs scripts in a project, each with its own home directory and without package downloads.
type shell struct {
	t   *testing.T
	dir string
	env []string
}

func newShell(t *testing.T) *shell {
	if *program == "" {
		t.Skip("needs -program: run .ci/run recipes")
	}
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	os.Symlink(*program, filepath.Join(bin, "zyre"))
	if exec.Command("python3", "-c", "import pytest, coverage, setuptools, wheel").Run() != nil {
		os.Symlink("/usr/bin/python3", filepath.Join(bin, "python3")) // Only this one sees the system's packages.
	}
	return &shell{t: t, dir: filepath.Join(t.TempDir(), projectDir), env: []string{
		"PATH=" + bin + ":" + os.Getenv("PATH"), "GOCACHE=" + strings.TrimSpace(string(cache)), "ZYRE_INTERFACE=lo",
		"GOFLAGS=" + os.Getenv("GOFLAGS"), // The build cache has the standard library for these flags.
		"GOPROXY=off", "PIP_NO_INDEX=1", "npm_config_offline=true", "npm_config_update_notifier=false",
		"PIP_NO_BUILD_ISOLATION=0",      // pip inverts this value: it builds with the installed setuptools.
		"XDG_CONFIG_HOME=" + os.DevNull, // Go would write telemetry there in the background.
	}}
}

func (s *shell) command(script string, env ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), "sh", "-c", script)
	cmd.Dir = s.dir
	cmd.Env = slices.Concat([]string{"HOME=" + s.t.TempDir()}, s.env, env)
	return cmd
}
