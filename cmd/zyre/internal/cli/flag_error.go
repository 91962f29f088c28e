package cli

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/zyre"
)

// flagError returns the UsageError for a flag that cobra could not parse.
func flagError(cmd *cobra.Command, err error) error {
	if bad := (*pflag.InvalidValueError)(nil); errors.As(err, &bad) {
		return Usagef("--%s %w", bad.GetFlag().Name, badValue(bad.GetValue(), bad.Unwrap()))
	}
	if cmd.HasSubCommands() && cmd.Flags().NArg() > 0 {
		return NoSuchCommand(cmd, cmd.Flags().Args()) // its flags are unknown too
	}
	if unknown := (*pflag.NotExistError)(nil); errors.As(err, &unknown) && takesText(cmd) {
		return Usagef("%w; put -- before a text that begins with a dash", err)
	}
	return &UsageError{Err: err}
}

// badValue returns the error for the value of a flag or a variable.
func badValue(value string, err error) error {
	quoted := strconv.Quote(value) + ": "
	if number := (*strconv.NumError)(nil); errors.As(err, &number) {
		want := "want a number"
		if number.Func == "ParseBool" {
			want = "want true or false (1 or 0)"
		}
		return errors.New(quoted + want)
	}
	return errors.New(quoted + strings.TrimPrefix(err.Error(), quoted))
}

// flagOf maps each field of zyre.Config to its flag.
var flagOf = map[string]string{
	"Name": "name", "Cluster": "cluster", "Groups": "group", "Contest": "contest", "Headers": "header",
	"BeaconPort": "port", "Interval": "interval", "Evasive": "evasive", "Expired": "expired", "Interface": "interface",
	"Listen": "listen", "Peers": "peer", "GossipConnect": "gossip-connect", "GossipBind": "gossip-bind",
	"Swim": "swim", "Swim.Bind": "swim", "Swim.Seeds": "swim-join", "Swim.Key": "swim-key-file",
	"Security.Allow": "allow", "Security.Known": "known",
}

// configError turns the error for a field of a zyre.Config into a UsageError that names
// the flag or variable. It returns other errors as they are.
func configError(fs *pflag.FlagSet, err error) error {
	var wrong *zyre.ConfigError
	if !errors.As(err, &wrong) {
		return err
	}
	field, _, _ := strings.Cut(wrong.Field, "[")
	if flagOf[field] == "" {
		return err
	}
	return Usagef("%s %w", Source(fs, flagOf[field]), wrong.Err)
}
