package cli

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// An empty value usually comes from an unset variable, and it is rarely safe to treat it as if the flag were absent:
// publish --to "$UNSET" would send a file to everybody. So it is an error, except for the flags in this file.

var (
	// harmlessFlags restrict nothing. If they are empty, they have their default.
	harmlessFlags = []string{"name", "label", "db", "dsn"}
	// admissionFlags decide who may connect. See refuseEmptyAdmission.
	admissionFlags = []string{"roster", "cert", "allow", "secret-file"}
)

// emptyAnnotation marks the flags of AllowEmpty.
const emptyAnnotation = "empty"

// AllowEmpty lets these flags of cmd be empty. Document what that means.
func AllowEmpty(cmd *cobra.Command, flags ...string) {
	for _, name := range flags {
		_ = cmd.Flags().SetAnnotation(name, emptyAnnotation, nil) // fails for unknown flags only
	}
}

// rejectEmptyFlags returns a UsageError if a flag has an empty value without a meaning, or --name has none.
func rejectEmptyFlags(cmd *cobra.Command, _ []string) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if value := f.Value.String(); f.Name == "name" && strings.HasPrefix(value, "-") { // It may have swallowed --check.
			err = console.Usagef("-n and --name set the name of the node, which cannot be %q: pass a name, or omit the flag", value)
		}
		_, isAllowed := f.Annotations[emptyAnnotation]
		overridesVariable := slices.ContainsFunc(f.Annotations[annotation], func(name string) bool { return os.Getenv(name) != "" })
		if isAllowed || overridesVariable || slices.Contains(harmlessFlags, f.Name) || slices.Contains(admissionFlags, f.Name) {
			return
		}
		_, isList := f.Value.(sliceValue)
		isBlank := func(value string) bool { return strings.TrimSpace(value) == "" }
		if values := valuesOf(f); (isList || f.Value.Type() == "string") && (len(values) == 0 || slices.ContainsFunc(values, isBlank)) {
			err = console.Usagef("--%s is empty, as it would be with an unset variable: pass a value, or omit the flag", f.Name)
		}
	})
	return err
}

// refuseEmptyAdmission returns a UsageError if one of admissionFlags is empty. Call it if strangers on other hosts
// could connect, and the user has not accepted that.
func refuseEmptyAdmission(fs *pflag.FlagSet) error {
	for _, name := range admissionFlags {
		if f := fs.Lookup(name); f != nil && f.Changed && f.Value.String() == "" {
			return console.Usagef("--%s is empty, as it would be with an unset variable, so anybody on the network could connect: "+
				"pass a value, or add --insecure to accept that", name)
		}
	}
	return nil
}
