package main

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// asProgram is set in the environment to make the test binary run main.
const asProgram = "DEMO_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	hosttest.Main(m)
}

func TestExitCodes(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		args string
		code int
		want string
	}{
		{"--pace 0s", 0, "bob detected the crash"},
		{"--pace 4s", 2, "must be between 0s and 3s"},
		{"chat", 2, `unexpected argument "chat"`},
		{"--help", 0, "zyre-demo [--pace time]"},
	} {
		cmd := exec.CommandContext(t.Context(), self, strings.Fields(tt.args)...)
		cmd.Env = append(os.Environ(), asProgram+"=yes")
		out, err := cmd.CombinedOutput()
		if code := cmd.ProcessState.ExitCode(); code != tt.code {
			t.Errorf("%s: exit code %d, want %d: %v", tt.args, code, tt.code, err)
		}
		if !strings.Contains(string(out), tt.want) {
			t.Errorf("%s: the output lacks %q:\n%s", tt.args, tt.want, out)
		}
	}
}

// The program is the first one that a newcomer compiles.
func TestLinksOnlyWhatTheDemoNeeds(t *testing.T) {
	const maxPackages = 114
	base := dependencies(t, "net/http", "encoding/json") // each release of Go divides them differently
	packages := slices.DeleteFunc(dependencies(t, "."), func(name string) bool { return slices.Contains(base, name) })
	if len(packages) > maxPackages {
		t.Errorf("%d packages besides those of HTTP and JSON, want at most %d: %s", len(packages), maxPackages, packages)
	}
}

func dependencies(t *testing.T, packages ...string) []string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", append([]string{"list", "-deps"}, packages...)...).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(string(out))
}
