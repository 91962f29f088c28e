package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// A command without Args accepts no arguments, so its usage line must not show any.
func TestCommandsWithArgumentsDeclareThem(t *testing.T) {
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		if cmd.Args == nil && strings.Contains(cmd.Use, " ") {
			t.Errorf("%s has no Args, but its usage is %q", cmd.CommandPath(), cmd.Use)
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(newRoot())
}
