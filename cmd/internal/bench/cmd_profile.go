package bench

import (
	"fmt"
	"os"
	"runtime/pprof"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/outfile"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// profiled adds the --cpu-profile flag to cmd and its subcommands.
func profiled(cmd *cobra.Command) {
	var path string
	var file *os.File
	cli.PathVar(cmd.PersistentFlags(), &path, "cpu-profile", "write a CPU profile for 'go tool pprof' to this `file`")
	cmd.PersistentPreRunE = func(cmd *cobra.Command, args []string) (err error) {
		if err := cmd.Root().PersistentPreRunE(cmd, args); err != nil || path == "" { // Cobra runs only the innermost one.
			return err
		}
		if err := outfile.Check(cmd, path, outfile.Other); err != nil {
			return fmt.Errorf("--cpu-profile: %w", err)
		}
		if file, err = disk.OS.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o666); err != nil {
			return fmt.Errorf("--cpu-profile: %w", err)
		}
		return pprof.StartCPUProfile(file)
	}
	cmd.PersistentPostRunE = func(*cobra.Command, []string) error {
		if file == nil {
			return nil
		}
		pprof.StopCPUProfile()
		return file.Close()
	}
}
