package main

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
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
