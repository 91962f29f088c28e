//go:build interop

package interop

import (
	"os/exec"
	"strings"
	"testing"
)

// A program on zyre.js runs under "zyre tester app". The check reads its files, and connects to it with a node of ours.
func TestTesterAppRunsZyreJS(t *testing.T) {
	program := zyreBinary(t)
	check := `test $(cat host-*/heard | wc -l) = 6 && test $("` + program + `" peers --json | grep -c '"name":"host-') = 3`
	out, err := exec.CommandContext(t.Context(), program, "tester", "app",
		"--seed", "1", "--duration", "10s", "--faults", "split,kill", "--settle", "1m", "--check", check,
		"--", "node", "zyrejs/roll-call.js").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{"FAULT     split: ", " restarts\n", "host-1  | host-2 is here\n", "check     passed\n"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("the report lacks %q:\n%s", want, out)
		}
	}
	t.Logf("\n%s", out)
}
