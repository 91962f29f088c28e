package hosttest

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// outcomeVariable tells TestAChildHasItsOwnHome how to end in the child.
const outcomeVariable = "ZYRE_TEST_OUTCOME"

func TestAChildHasItsOwnHome(t *testing.T) {
	if RanInChild(t) {
		return
	}
	if home := userDirs()["home"]; !strings.Contains(home, t.Name()) {
		t.Errorf("the home directory %s does not belong to this test", home)
	}
	switch os.Getenv(outcomeVariable) {
	case "failure":
		t.Error("failing on request")
	case "skip":
		t.Skip("skipping on request")
	case "exit":
		os.Exit(3)
	case "leak":
		go func() { select {} }()
	}
}

func TestTheParentReportsTheOutcomeInTheChild(t *testing.T) {
	for outcome, want := range map[string]string{"success": "PASS", "failure": "FAIL", "skip": "SKIP", "exit": "FAIL"} {
		parent := exec.Command(os.Args[0], "-test.v", "-test.run=^TestAChildHasItsOwnHome$")
		parent.Env = append(os.Environ(), outcomeVariable+"="+outcome)
		out, _ := parent.Output() // the verdict is in the output
		if !strings.Contains(string(out), "\n--- "+want+": TestAChildHasItsOwnHome") {
			t.Errorf("%s in the child: want %s, got:\n%s", outcome, want, out)
		}
	}
}

// The child reports that its test has passed before Main looks for leaks, so only its exit code shows them.
func TestAGoroutineThatLeaksInTheChildFailsTheParent(t *testing.T) {
	parent := exec.Command(os.Args[0], "-test.run=^TestAChildHasItsOwnHome$")
	parent.Env = append(os.Environ(), outcomeVariable+"=leak")
	out, err := parent.Output()
	if err == nil {
		t.Error("the parent passed despite the leak")
	}
	if !strings.Contains(string(out), "found unexpected goroutines") {
		t.Errorf("the parent does not report the leak:\n%s", out)
	}
}
