// Package cli contains what the commands of zyre share: common flags, help, completion, exit codes,
// and starting a node from flags.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// The exit codes.
const (
	ExitOK      = 0
	ExitFailure = 1
	ExitUsage   = 2
)

// ExitError makes the program exit with the exit code of a child process.
type ExitError struct{ Code int }

func (e *ExitError) Error() string { return fmt.Sprintf("exit code %d", e.Code) }

// Main runs the command line of the process under root and returns the exit code. SIGINT and SIGTERM let the
// command leave the mesh first. A second signal terminates it immediately, unless the command has called
// SecondSignal.
func Main(root *cobra.Command) int {
	ctx, streams := lifecycle.OwnProcess()
	code := run(ctx, root, os.Args[1:], os.Stdin, streams)
	tempdir.RemoveAll()
	lifecycle.EndByInterrupt(ctx, code)
	return code
}

// Run executes one command line under root, without the program's name, and
// returns the exit code. When ctx is done, the command leaves the mesh and returns.
func Run(ctx context.Context, root *cobra.Command, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	ctx, streams := lifecycle.OwnStreams(ctx, stdout, stderr)
	return run(ctx, root, args, stdin, streams)
}

func run(ctx context.Context, root *cobra.Command, args []string, stdin io.Reader, streams *lifecycle.Streams) int {
	disk.Guard(fileguard.CheckPath)    // Commands derive names, such as BOX.lock, that no flag has checked.
	args = append([]string{}, args...) // nil would mean os.Args
	root.SetArgs(escapeNumbers(root, escapeKeyArgs(args)))
	root.SetIn(stdin)
	root.SetOut(streams.Stdout())
	root.SetErr(streams.Stderr())
	strict(root)
	if len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		completeArguments(root)
	}

	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return streams.Finish(ExitOK, "")
	}
	if exit, ok := errors.AsType[*ExitError](err); ok {
		streams.Finish(exit.Code, "") // the command has printed why
		return exit.Code
	}
	err = configError(cmd.Flags(), err)
	message := usertext.Lines(console.Message(err)) // the error may quote untrusted text
	if _, ok := errors.AsType[*console.UsageError](err); ok {
		message = strings.TrimPrefix(message, root.Name()+" ") // Many start with the command's path.
		return streams.Finish(ExitUsage, fmt.Sprintf("zyre: %s\nSee '%s --help'.\n", message, cmd.CommandPath()))
	}
	return streams.Finish(ExitFailure, fmt.Sprintf("zyre: %s\n", message))
}

// strict makes every command return a UsageError for incorrect usage. Cobra's built-in commands would
// otherwise print the general help and exit with code 0. Set their output before calling it.
func strict(root *cobra.Command) {
	root.SilenceErrors = true
	root.SilenceUsage = true
	root.Args = NoSuchCommand
	root.PersistentPreRunE = rejectEmptyFlags
	root.SetUsageFunc(usage)
	root.SetFlagErrorFunc(flagError)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		switch cmd.Name() {
		case "help":
			cmd.Short = "Print the help for a command"
			cmd.Long = "Print the help for a command or a topic, or list the flags that most commands\nshare."
			cmd.Example = "  zyre help map set\n  zyre help farm\n  zyre help rollout\n  zyre help flags"
			cmd.Args = func(_ *cobra.Command, args []string) error {
				found, rest, err := root.Find(args)
				if err != nil {
					return err
				}
				return NoSuchCommand(found, rest)
			}
		case "completion":
			adaptCompletion(cmd)
		}
	}
	setDefaults(root)
}

// setDefaults completes cmd and its subcommands. One without Args accepts no arguments, and one that only has
// subcommands prints its help.
func setDefaults(cmd *cobra.Command) {
	if cmd.Args == nil {
		cmd.Args = Wants(0, 0, "")
	}
	if cmd.RunE == nil && cmd.HasSubCommands() {
		cmd.RunE = func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	}
	for _, sub := range cmd.Commands() {
		setDefaults(sub)
	}
}

// NoSuchCommand rejects the arguments of a command that only has subcommands.
func NoSuchCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	hint := ""
	cmd.SuggestionsMinimumDistance = 2
	if s := slices.Compact(cmd.SuggestionsFor(args[0])); len(s) > 0 {
		for i := range s {
			s[i] = strconv.Quote(s[i])
		}
		hint = fmt.Sprintf("; did you mean %s?", strings.Join(s, " or "))
	}
	if !cmd.HasParent() {
		return console.Usagef("unknown command %q%s", args[0], hint)
	}
	return console.Usagef("%s has no command %q%s", cmd.CommandPath(), args[0], hint)
}

// Subcommand is like NoSuchCommand, but also rejects the command alone, and lists the choices.
func Subcommand(choices string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return console.Usagef("%s requires a subcommand: %s", cmd.CommandPath(), choices)
		}
		return NoSuchCommand(cmd, args)
	}
}

// Wants checks the number of arguments; most < 0 means any number. form is the text of
// the usage line.
func Wants(least, most int, form string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		hasTooMany := most >= 0 && len(args) > most
		if len(args) >= least && !hasTooMany {
			return nil
		}
		if form == "" {
			return console.Usagef("%s takes no arguments, but got %q", cmd.CommandPath(), args)
		}
		got := "no arguments"
		if len(args) > 0 {
			got = console.Count(len(args), "argument")
		}
		return console.Usagef("%s expects %s, but got %s", cmd.CommandPath(), form, got)
	}
}

// RejectArguments is like Wants(0, 0, ""), but does not echo the arguments, which may contain a password. The error
// is the command's path, followed by text.
func RejectArguments(text string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return console.Usagef("%s %s", cmd.CommandPath(), text)
		}
		return nil
	}
}

// escapeKeyArgs prevents a key argument of "keyring" from being parsed as a flag. One key in 85 begins with a dash.
func escapeKeyArgs(args []string) []string {
	if len(args) == 0 || args[0] != "keyring" || slices.Contains(args, "--") {
		return args
	}
	for i, a := range args {
		if _, err := curve.ParseKey(a); err == nil && a[0] == '-' {
			return slices.Insert(args, i, "--")
		}
	}
	return args
}
