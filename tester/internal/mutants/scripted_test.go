//go:build long

package mutants

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// scripted is a mutant that no simulation can detect, with the test that does.
type scripted struct {
	name   string
	clause string // one of unseens
	fn     string // as in mutant, like old and new
	old    string
	new    string
	test   string // a script of node/testdata without .txt, or the test of a package, such as zre.TestBeacons
}

func (s *scripted) mutant() mutant {
	return mutant{name: s.name, clause: s.clause, fn: s.fn, old: s.old, new: s.new}
}

// where returns the package of the test, and the argument of go test -run.
func (s *scripted) where() (pkg, run string) {
	if pkg, test, ok := strings.Cut(s.test, "."); ok {
		return pkg, "^" + test + "$"
	}
	return "node", "^TestScripts$/^" + s.test + "$"
}

// TestScripted checks that each mutant fails its test. That the test passes without it is
// checked by go test.
func TestScripted(t *testing.T) {
	needRequest(t)
	for i := range scripts {
		s := &scripts[i]
		if *all || named(s.name) || *only == "" && i%len(scripts) == len(scripts)/2 {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				s.play(t)
			})
		}
	}
}

func (s *scripted) play(t *testing.T) {
	m := s.mutant()
	pkg, test := s.where()
	args := []string{"test", "-tags=long", "-count=1", "-vet=off", "-failfast", "-timeout=2m", "-overlay", m.overlay(t, t.TempDir()), "-run", test, "./" + pkg}
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = filepath.Join("..", "..", "..")
	cmd.Env = append(os.Environ(), long.Variable+"=1")
	out, err := cmd.CombinedOutput()
	switch text := string(out); {
	case err == nil:
		t.Errorf("%s passes, though the package breaks: %s", s.test, s.clause)
	case !strings.Contains(text, "--- FAIL: ") && !strings.Contains(text, "panic: "):
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, text)
	default:
		t.Logf("breaks %q; caught by %s", s.clause, s.test)
	}
}

// TestUnseenClausesHaveMutants checks that each clause that no simulation can check has a mutant with an existing test.
func TestUnseenClausesHaveMutants(t *testing.T) {
	root := filepath.Join("..", "..", "..")
	tests := declaredTests(t, root)
	broken := map[string]bool{}
	for i := range scripts {
		s := &scripts[i]
		broken[s.clause] = true
		pkg, test, isTest := strings.Cut(s.test, ".")
		if isTest && !tests[test] {
			t.Errorf("%s: there is no %s in %s", s.name, test, pkg)
		}
		if _, err := os.Stat(filepath.Join(root, "node", "testdata", s.test+".txt")); err != nil && !isTest {
			t.Errorf("%s: %v", s.name, err)
		}
	}
	for _, u := range unseens {
		if !broken[u.clause] {
			t.Errorf("no mutant covers this requirement: %s (%s)", u.clause, u.why)
		}
		delete(broken, u.clause)
	}
	for clause := range broken {
		t.Errorf("this requirement is missing from unseens: %s", clause)
	}
}
