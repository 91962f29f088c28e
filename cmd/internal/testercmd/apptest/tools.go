package apptest

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"slices"
)

// runTool runs a system utility. An error includes its output.
func runTool(cmd *exec.Cmd) error {
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", cmd.Args[0], err, bytes.TrimSpace(out))
	}
	return nil
}

// copyFiles copies files and directories into dir, with their modes, owners, times and links.
func copyFiles(ctx context.Context, dir string, paths ...string) error {
	return runTool(exec.CommandContext(ctx, "cp", slices.Concat([]string{"-a", "--"}, paths, []string{dir})...))
}
