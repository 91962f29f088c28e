package main

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestAnEmptyFlagDoesNotWidenWhatACommandDoes(t *testing.T) {
	for _, line := range []string{
		"publish secret.txt --to=",
		"call door open --to=",
		"bridge --site a --group G --site-cluster=",
		"tester app --check=",
		"map keep settings --file=",
		"lease vote backup --file=",
		"chat --web 127.0.0.1:0 --web-cert=",
	} {
		args := strings.Fields(line)
		want := strings.TrimSuffix(args[len(args)-1], "=") + " is empty"
		if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, %s", line, code, stderr)
		}
	}
}
