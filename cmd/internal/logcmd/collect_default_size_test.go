package logcmd

import (
	"context"
	"io"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// stopAtOutput ends a command as soon as it prints something.
type stopAtOutput context.CancelFunc

func (stop stopAtOutput) Write(text []byte) (int, error) {
	stop()
	return len(text), nil
}

func TestOnlyAChosenSizeShrinksALargerLog(t *testing.T) {
	for _, isChosen := range []bool{false, true} {
		var (
			flags cli.MeshFlags
			to    storeFlags
		)
		cmd := new(cobra.Command)
		flags.Add(cmd)
		to.add(cmd)
		cmd.Flags().String("max-size", "", "")
		check.NoError(t, cmd.ParseFlags([]string{"--interface=lo", "--port=-1", "--db", filepath.Join(t.TempDir(), "mesh.db")}))
		cmd.Flags().Lookup("max-size").Changed = isChosen
		ctx, cancel := context.WithCancel(t.Context())
		cmd.SetContext(ctx)
		cmd.SetOut(stopAtOutput(cancel))
		cmd.SetErr(io.Discard)
		c := logCollect{bytes: 1} // even an empty log is larger
		check.NoError(t, c.run(cmd, &flags, &to))
		check.Equal(t, "the limit is still one byte", c.bytes == 1, isChosen)
	}
}
