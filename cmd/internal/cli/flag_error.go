package cli

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// flagError returns the UsageError for a flag that cobra could not parse.
func flagError(cmd *cobra.Command, err error) error {
	if bad, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		return console.Usagef("--%s %w", bad.GetFlag().Name, badValue(bad.GetValue(), bad.Unwrap()))
	}
	if cmd.HasSubCommands() && cmd.Flags().NArg() > 0 {
		return NoSuchCommand(cmd, cmd.Flags().Args()) // the real mistake is the unknown subcommand
	}
	if _, ok := errors.AsType[*pflag.NotExistError](err); ok && takesText(cmd) {
		return console.Usagef("%w; put -- before text that begins with a dash", err)
	}
	return &console.UsageError{Err: err}
}

// badValue returns the error for the value of a flag or a variable.
func badValue(value string, err error) error {
	quoted := strconv.Quote(value) + ": "
	return errors.New(quoted + strings.TrimPrefix(err.Error(), quoted))
}

// configError turns the error for a field of a zyre.Config into a UsageError that names
// the flag or variable. It returns other errors as they are.
func configError(fs *pflag.FlagSet, err error) error {
	wrong, ok := errors.AsType[*zyre.ConfigError](err)
	if !ok {
		return err
	}
	field, _, _ := strings.Cut(wrong.Field, "[")
	if console.FlagOf(field) == "" {
		return err
	}
	return console.Usagef("%s %w", Source(fs, console.FlagOf(field)), wrong.Err)
}
