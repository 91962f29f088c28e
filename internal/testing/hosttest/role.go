package hosttest

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

// roleVariable is the environment variable that tells a copy of the test program its role.
const roleVariable = "ZYRE_TEST_ROLE"

// StartRole starts a copy of the test program, whose TestMain must call Play.
func StartRole(t *testing.T, role string, args ...string) *Process {
	t.Helper()
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env = append(os.Environ(), roleVariable+"="+role)
	return StartWithInput(t, cmd)
}

// Play calls play if StartRole has started this process for the role, and reports whether it did.
// TestMain must then return.
func Play(role string, play func(args []string) error) bool {
	if os.Getenv(roleVariable) != role {
		return false
	}
	if err := play(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, role+":", err)
	}
	return true
}
