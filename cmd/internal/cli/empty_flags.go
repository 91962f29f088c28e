package cli

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// narrowingFlags restrict or protect what a command does, so it is not safe to treat an empty value as if the flag
// were absent: publish --to "$UNSET" would send a file to everybody.
var narrowingFlags = []string{"to", "site-cluster", "check", "file", "web-cert"}

// rejectEmptyFlags returns a UsageError if one of narrowingFlags was given an empty value.
func rejectEmptyFlags(cmd *cobra.Command, _ []string) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if slices.Contains(narrowingFlags, f.Name) && f.Value.String() == "" {
			err = console.Usagef("--%s is empty, as it would be with an unset variable: pass a value, or omit the flag", f.Name)
		}
	})
	return err
}
