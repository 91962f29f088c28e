package cli

import (
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// annotation marks the flags that readVariables sets. Other flags can have the same name.
const annotation = "variable"

// BindVariables lets the environment set these flags of cmd when the command line does
// not. Their help names the variable.
func BindVariables(cmd *cobra.Command, flags ...string) {
	for _, name := range flags {
		f := cmd.Flags().Lookup(name)
		f.Annotations = map[string][]string{annotation: {lifecycle.FlagVariables[name]}}
		f.Usage += " ($" + lifecycle.FlagVariables[name] + ")"
	}
	cmd.PreRunE = readVariables
}

// readVariables sets the flags registered with BindVariables that are not on the command line. Empty variables
// are ignored.
func readVariables(cmd *cobra.Command, _ []string) error {
	var err error
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		variable := variableSetting(f)
		if variable == "" || err != nil {
			return
		}
		if bad := f.Value.Set(os.Getenv(variable)); bad != nil {
			err = console.Usagef("%s %w; it sets --%s", variable, badValue(os.Getenv(variable), bad), f.Name)
		}
	})
	return err
}

// variableSetting returns the variable that sets f, or "".
func variableSetting(f *pflag.Flag) string {
	if f == nil || f.Changed || len(f.Annotations[annotation]) == 0 || os.Getenv(f.Annotations[annotation][0]) == "" {
		return ""
	}
	return f.Annotations[annotation][0]
}

// Source returns the origin of a flag's value for error messages, such as --port or ZYRE_PORT.
func Source(fs *pflag.FlagSet, name string) string {
	if fs != nil {
		if variable := variableSetting(fs.Lookup(name)); variable != "" {
			return variable
		}
	}
	return "--" + name
}
