package main

import (
	"io"
	"runtime"
	"strings"
	"testing"
	"weak"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestFileNamesAreCompletedOnlyForPaths(t *testing.T) {
	t.Parallel()
	for line, isPath := range map[string]bool{
		"listen --roster": true, "listen --secret-file": true, "call --with": true, "bridge --hub": true,
		"filemq client --inbox": true, "filemq server --publish": true, "lease show --file": true,
		"receive --max-file": false, "receive --count": false, "publish --as": false,
	} {
		_, stdout, _ := clitest.Execute(t, "", append(strings.Fields("__complete "+line), "")...)
		if completesFiles := strings.TrimSpace(stdout) == ":0"; completesFiles != isPath {
			t.Errorf("%s: the completion is %q", line, stdout)
		}
	}
}

// The simulations of this package run thousands of commands in one process, and each has 3 MB of flags.
func TestACommandIsReleasedAfterItsRun(t *testing.T) {
	root := newRoot()
	check.Equal(t, "exit code", cli.Run(t.Context(), root, []string{"sub", "--help"}, nil, io.Discard, io.Discard), cli.ExitOK)
	released := weak.Make(root)
	runtime.GC()
	check.Equal(t, "it is released", released.Value() == nil, true)
}
