package testercmd

import (
	"slices"
	"testing"
)

func TestARepeatUsesSudoLikeTheFirstRun(t *testing.T) {
	t.Setenv("PATH", "/my bin")
	for command, want := range map[string][]string{
		"/bin/bash": nil,
		"/opt/zyre tester app -- env PATH=/x app":      {"sudo"},
		"/usr/bin/env PATH=/my bin zyre tester app --": {"sudo", "env", "PATH=/my bin"},
	} {
		t.Setenv("SUDO_COMMAND", command)
		if got := sudoWords(0); !slices.Equal(got, want) {
			t.Errorf("after sudo %s: got %q, want the prefix %q", command, got, want)
		}
		if got := sudoWords(1000); got != nil {
			t.Errorf("after sudo -u user %s: the repeat runs as root, with %q", command, got)
		}
	}
}
