package main

import (
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
)

// newMan returns the command "man", which writes manual pages for packages.
func newMan() *cobra.Command {
	return &cobra.Command{
		Use:    "man DIR",
		Hidden: true,
		Short:  "Write the manual pages",
		Long: `Write a manual page for each command into a directory. SOURCE_DATE_EPOCH sets
their date.`,
		Example: "  zyre man /usr/local/share/man/man1",
		Args:    cli.Wants(1, 1, "a directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
			root := cmd.Root()
			root.DisableAutoGenTag = true // it would name the generator
			return doc.GenManTree(root, &doc.GenManHeader{Section: "1", Source: "zyre", Manual: "zyre"}, args[0])
		},
	}
}
