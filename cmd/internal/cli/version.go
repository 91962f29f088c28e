package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// NewVersion returns the command "version".
func NewVersion() *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version",
		Long:    "Print this program's version, the Go release that built it, and its platform.",
		Example: "  zyre version",
		Args:    Wants(0, 0, ""),
		RunE:    printVersion,
	}
}

// AddVersionFlag adds --version to root. Cobra's own flag would need a template to print our text.
// Package template calls methods by name, so the linker would have to keep every method, which adds
// megabytes.
func AddVersionFlag(root *cobra.Command) {
	asked := root.Flags().BoolP("version", "v", false, "version for "+root.Name())
	root.RunE = func(cmd *cobra.Command, args []string) error {
		if *asked {
			return printVersion(cmd, args)
		}
		return cmd.Help()
	}
}

func printVersion(cmd *cobra.Command, _ []string) error {
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s %s\n", cmd.Root().Name(), Version())
	return err
}

// Version returns the version and commit that the Go tool recorded in the program, or
// "devel" without them, then the Go release and the platform. The version of a commit
// without a tag ends with the commit.
func Version() string {
	name, commit, dirty := "devel", "", ""
	if info, ok := debug.ReadBuildInfo(); ok {
		if v := info.Main.Version; v != "" && v != "(devel)" {
			name = v
		}
		for _, s := range info.Settings {
			switch {
			case s.Key == "vcs.revision":
				commit = s.Value[:min(len(s.Value), 12)]
			case s.Key == "vcs.modified" && s.Value == "true":
				dirty = "+dirty"
			}
		}
	}
	if commit != "" && !strings.Contains(name, commit) {
		name = strings.TrimSuffix(name, dirty) + " " + commit + dirty
	}
	return fmt.Sprintf("%s (%s, %s/%s, ZRE version 2)", name, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}
