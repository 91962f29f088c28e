//go:build long

package mutants

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	_ "github.com/zyremesh/go-zyre/tester" // so that go test runs again when the simulator changes

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var (
	all  = flag.Bool("all", false, "play every mutant, not some")
	only = flag.String("mutant", "", "play the mutants of this name, which may end in *")
)

const (
	maxSeeds = 100 // the test fails if a mutant survives this many
	// someMutants is how many mutants run without -all, and someSeeds how many seeds the
	// unchanged engine must then survive.
	someMutants, someSeeds = 3, 10
	runTimeout             = 5 * time.Minute // for one build, and for the worlds of one mutant
)

// table has all mutants, in the order of docs/protocols/zre.md.
var table = slices.Concat(discovery, interconnection, commands, messages, sessions, elections, promises)

// outcome is the result of a mutant.
type outcome struct {
	killed bool
	seed   int // the first seed that showed it
	rule   string
	what   string
}

func TestEditsApply(t *testing.T) {
	names := map[string]bool{}
	edits := slices.Clone(table)
	for i := range scripts {
		edits = append(edits, scripts[i].mutant())
	}
	for _, m := range edits {
		if names[m.name] {
			t.Errorf("two mutants are called %s", m.name)
		}
		names[m.name] = true
		path, src, err := m.source()
		if err != nil {
			t.Error(err)
			continue
		}
		if _, err := parser.ParseFile(token.NewFileSet(), path, src, parser.SkipObjectResolution); err != nil {
			t.Errorf("%s: %v", m.name, err)
		}
	}
}

// TestMutants checks that the simulator notices every mutant, and accepts the unchanged
// engine.
func TestMutants(t *testing.T) {
	needRequest(t)
	play, seeds := choose(), someSeeds
	if *all || *only != "" {
		seeds = maxSeeds
	}
	checkUnmodified(t, 1, seeds)
	t.Run("each", func(t *testing.T) {
		for _, m := range play {
			t.Run(m.name, func(t *testing.T) {
				t.Parallel()
				first := max(1, firstSeed[m.name])
				if first > 1 {
					checkUnmodified(t, first, 1)
				}
				result := try(t, m, first, maxSeeds)
				if !result.killed {
					t.Errorf("it survives %d seeds, though it breaks: %s", maxSeeds, m.clause)
				}
				t.Logf("breaks %q; rule %s, seed %d: %s", m.clause, result.rule, result.seed, result.what)
			})
		}
	})
}

// needRequest skips a test that builds programs, unless this is a long run or a flag asks for mutants.
func needRequest(t *testing.T) {
	t.Helper()
	if !*all && *only == "" {
		long.Only(t)
	}
}

// checkUnmodified checks that the unchanged engine passes.
func checkUnmodified(t *testing.T, first, seeds int) {
	if f := try(t, mutant{}, first, seeds); f.killed {
		t.Fatalf("the engine as it is does not survive seed %d: %s\nto replay: go test ./tester -run TestWorlds -v -strain -seed %[1]d", f.seed, f.what)
	}
}

// choose returns the mutants to run: all, one, or some from the whole table.
func choose() (play []mutant) {
	for i, m := range table {
		if *all || named(m.name) || *only == "" && i%(len(table)/someMutants) == 1 {
			play = append(play, m)
		}
	}
	return play
}

func named(name string) bool {
	if start, any := strings.CutSuffix(*only, "*"); any {
		return strings.HasPrefix(name, start)
	}
	return name == *only
}

// try builds the simulator with a mutant, or with the unchanged engine if m is zero, and
// runs it.
func try(t *testing.T, m mutant, first, seeds int) outcome {
	dir := t.TempDir()
	exe := filepath.Join(dir, "play")
	if runtime.GOOS == "windows" {
		exe += ".exe"
	}
	args := []string{"build", "-buildvcs=false", "-ldflags=-s -w", "-o", exe}
	if m.fn != "" {
		args = append(args, "-overlay", m.overlay(t, dir))
	}
	run(t, "go", append(args, "./play")...)
	out := run(t, exe, "-first", fmt.Sprint(first), "-seeds", fmt.Sprint(seeds))
	var f outcome
	if f.killed = strings.HasPrefix(out, "killed "); f.killed {
		if _, err := fmt.Sscanf(out, "killed %d %s", &f.seed, &f.rule); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		f.what = out
	}
	return f
}

// overlay writes the changed file, and the file that tells the go command to use it.
func (m *mutant) overlay(t *testing.T, dir string) string {
	path, src, err := m.source()
	if err != nil {
		t.Fatal(err)
	}
	file, list := filepath.Join(dir, filepath.Base(path)), filepath.Join(dir, "overlay.json")
	path, err = filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	spec, err := json.Marshal(map[string]map[string]string{"Replace": {path: file}})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{file: src, list: string(spec)} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return list
}

// run runs a program and returns its output.
func run(t *testing.T, name string, args ...string) string {
	ctx, cancel := context.WithTimeout(context.Background(), runTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", filepath.Base(name), strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}
