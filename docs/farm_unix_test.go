//go:build long && unix

package docs

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// listsJobs matches a recipe that runs a program to list the jobs of a farm.
var listsJobs = regexp.MustCompile(`(?s)\b(go list|ls|python3|node) .*zyre call \S+ --each`)

// failingListers replaces those programs, and reports whether zyre has run.
const failingListers = `go() { return 42; }; ls() { go; }; python3() { go; }; node() { go; }
zyre() { echo "zyre has run"; }
`

// farmRecipes returns the recipes of the manual and the help that list the jobs of the user's project.
func farmRecipes(t *testing.T) (recipes []string) {
	add := func(text string) {
		if listsJobs.MatchString(text) {
			recipes = append(recipes, text)
		}
	}
	for _, page := range pages(t) {
		for _, b := range blocksOf(t, page) {
			if b.language == "shell" {
				add(b.text)
			}
		}
	}
	for line := range strings.Lines(readPage(t, "README.md")) {
		for _, span := range codeSpan.FindAllStringSubmatch(line, -1) {
			add(strings.ReplaceAll(span[1], `\|`, "|"))
		}
	}
	for _, topic := range []string{"farm", "call"} {
		text, err := exec.Command(filepath.Join(zyreDir(t), "zyre"), "help", topic).Output()
		check.NoError(t, err)
		for line := range strings.Lines(string(text)) {
			add(line)
		}
	}
	return recipes
}

func TestAFailedListingFailsEveryFarmRecipe(t *testing.T) {
	t.Parallel()
	recipes := farmRecipes(t)
	if len(recipes) < 7 {
		t.Errorf("found only %d recipes", len(recipes))
	}
	for _, recipe := range recipes {
		for _, script := range []string{recipe, "set -e\n" + recipe + "\necho the script continues"} {
			cmd := exec.CommandContext(t.Context(), "sh", "-c", failingListers+script)
			cmd.Dir = t.TempDir()
			out, err := cmd.CombinedOutput()
			if cmd.ProcessState.ExitCode() != 42 || len(out) > 0 {
				t.Errorf("got %v and %q, want only the exit code of the listing:\n%s", err, out, script)
			}
		}
	}
}

// failingTests makes every program of a recipe succeed, except zyre.
const failingTests = `
go() { :; }
python3() { : >jobs.txt; }
node() { :; }
lcov() { :; }
zyre() { return 42; }
`

func TestFailedTestsFailEveryFarmRecipe(t *testing.T) {
	t.Parallel()
	for _, recipe := range farmRecipes(t) {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", failingTests+recipe)
		cmd.Dir = t.TempDir()
		if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 42 {
			t.Errorf("got %v and %q, want the exit code of zyre call:\n%s", err, out, recipe)
		}
	}
}
