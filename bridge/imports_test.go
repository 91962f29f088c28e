package bridge_test

import (
	"os/exec"
	"strings"
	"testing"
)

// TestOnlyBridgesNeedNATS checks that programs without a bridge don't include NATS.
func TestOnlyBridgesNeedNATS(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("needs the go command")
	}
	const module = "github.com/zyremesh/go-zyre/"
	out, err := exec.Command("go", "list", "-f", "{{.ImportPath}} {{join .Deps \" \"}}", module+"...").Output()
	if err != nil {
		t.Fatal(err)
	}
	needs := 0
	for line := range strings.Lines(string(out)) {
		pkg, deps, _ := strings.Cut(line, " ")
		if !strings.Contains(deps, "github.com/nats-io/") {
			continue
		}
		needs++
		if name := strings.TrimPrefix(pkg, module); name != "bridge" && !strings.HasPrefix(name, "cmd/") {
			t.Errorf("%s needs NATS", name)
		}
	}
	if needs == 0 {
		t.Error("no package needs NATS: the test looks for the wrong module")
	}
}
