//go:build unix

package recipes

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/proctest"
	"github.com/zyremesh/go-zyre/internal/testing/testfiles"
	"github.com/zyremesh/go-zyre/internal/testing/testport"
)

var program = flag.String("program", "", "absolute path of the zyre `program`")

// projects describes how to test the project for each section of the guide without a farm.
var projects = map[string]struct {
	coverage string // runs all tests, and prints their coverage
	total    string // matches the total in that output
	runOne   string // runs the job that is appended
}{
	"Go": {
		"go test -coverprofile=local.out ./...; go tool cover -func local.out",
		`total:.*%`,
		"go test ",
	},
	"Python": {
		"python3 -m coverage run -m pytest; python3 -m coverage report",
		`TOTAL.*%`,
		"python3 -m pytest ",
	},
	"Node": {
		"npm install; node --test --experimental-test-coverage --test-reporter=lcov test/*.js > local.info; lcov --summary local.info",
		`lines\.+: .*% .*`,
		"node --test ",
	},
}

func TestRecipes(t *testing.T) {
	if *program == "" {
		t.Skip("needs -program: run .ci/run recipes")
	}
	for language, project := range projects {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			sh := newShell(t)
			unpack(t, "testdata/"+language+".txt", sh.dir)
			local, _ := sh.command("git init -q; " + project.coverage).CombinedOutput()
			serve, call := recipe(t, language)
			for range 3 {
				worker := sh.command("exec " + strings.Replace(serve, " -- ", " --json -- ", 1))
				worker.Dir = t.TempDir()
				proctest.Start(t, worker).AwaitReady()
			}
			farm, _ := sh.command(call).CombinedOutput()
			t.Logf("%s", farm)

			counts := map[string]int{}
			for _, job := range regexp.MustCompile(`(?m)^=== (ok|FAILED) (\S+) \(on `).FindAllStringSubmatch(string(farm), -1) {
				counts[job[1]]++
				if err := sh.command(project.runOne + job[2]).Run(); (err == nil) != (job[1] == "ok") {
					t.Errorf("%s is %s on the farm, but locally: %v", job[2], job[1], err)
				}
			}
			if counts["ok"] != 2 || counts["FAILED"] != 1 {
				t.Errorf("verdicts: %v", counts)
			}
			total := regexp.MustCompile(project.total)
			if want := total.Find(local); want == nil || !bytes.Equal(total.Find(farm), want) {
				t.Errorf("the merged coverage differs from the local one:\n%s", local)
			}
		})
	}
}

// recipe returns the two blocks in a section of the guide, changed to use a private beacon port.
func recipe(t *testing.T, section string) (serve, call string) {
	guide, err := os.ReadFile("../../../docs/guide/farm-recipes.md")
	blocks := regexp.MustCompile("(?s)\n## " + section + "\n.*?```shell\n(.*?)```.*?```shell\n(.*?)```").FindStringSubmatch(string(guide))
	if blocks == nil {
		t.Fatalf("no recipe for %s: %v", section, err)
	}
	port := fmt.Sprintf("--port %d ", testport.Free(t))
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
		testfiles.Write(t, filepath.Join(dir, name), content+"\n")
	}
}

// A shell runs scripts in a project, each with its own home directory and without package downloads.
type shell struct {
	t   *testing.T
	dir string
	env []string
}

func newShell(t *testing.T) *shell {
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	os.Symlink(*program, filepath.Join(bin, "zyre"))
	if exec.Command("python3", "-c", "import pytest, coverage").Run() != nil {
		os.Symlink("/usr/bin/python3", filepath.Join(bin, "python3")) // Only this one sees the system's packages.
	}
	return &shell{t: t, dir: filepath.Join(t.TempDir(), "shop"), env: []string{
		"PATH=" + bin + ":" + os.Getenv("PATH"), "GOCACHE=" + strings.TrimSpace(string(cache)), "ZYRE_INTERFACE=lo",
		"GOPROXY=off", "PIP_NO_INDEX=1", "npm_config_offline=true", "npm_config_update_notifier=false",
		"XDG_CONFIG_HOME=" + os.DevNull, // Go would write telemetry there in the background.
	}}
}

func (s *shell) command(script string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), "sh", "-c", script)
	cmd.Dir = s.dir
	cmd.Env = append([]string{"HOME=" + s.t.TempDir()}, s.env...)
	return cmd
}
