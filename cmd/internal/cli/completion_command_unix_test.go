//go:build unix

package cli

import (
	"os/exec"
	"testing"
)

// Even without the bash-completion package, bash must split a command line as cobra's script
// expects.
func TestBashSplitsTheLine(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip(err)
	}
	for line, want := range map[string]string{
		"zyre listen --group=CH": "2 listen --group=CH",
		"zyre whisper ":          "2 whisper ",
	} {
		script := initBash + `COMP_LINE=$1 COMP_POINT=${#1}; __zyre_init_completion; printf '%s %s %s' "$cword" "$prev" "$cur"`
		got, err := exec.CommandContext(t.Context(), bash, "-c", script, "bash", line).Output()
		if err != nil || string(got) != want {
			t.Errorf("%q: %q, %v; want %q", line, got, err, want)
		}
	}
}
