package main

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// The commands get an interface that does not exist, so nothing is sent even if one of them starts.
func TestALostVariableDoesNotLetStrangersIn(t *testing.T) {
	hosttest.NewHome(t)
	t.Chdir(t.TempDir())
	t.Setenv("ZYRE_INTERFACE", "none0")
	t.Setenv("ZYRE_SECRET_FILE", clitest.WriteFile(t, "secret", "four long random words"))
	code, _, stderr := clitest.Execute(t, "", "listen", "--for", "1ms", "--port", "-1")
	check.Equal(t, "the exit code of the secured run: "+stderr, code, cli.ExitOK)
	t.Setenv("ZYRE_SECRET_FILE", "")

	arguments := leastArguments(t)
	eachValueFlag(newRoot(), func(command string, flag *pflag.Flag) {
		if flag.Name != "secret-file" || strings.HasPrefix(command, "filemq") { // FILEMQ is not part of a mesh.
			return
		}
		args := slices.Concat(strings.Fields(command), strings.Fields(arguments[command]))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		output := clitest.NewOutput()
		code := clitest.Run(ctx, args, strings.NewReader(""), output, output)
		if code != cli.ExitUsage || !strings.Contains(output.String(), "although ZYRE_SECRET_FILE secured") {
			t.Errorf("%s: exit code %d, %s", args, code, output)
		}
	})
}
