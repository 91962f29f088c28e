package menu

import (
	"math"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
)

// allArguments marks a command that takes any number of paths.
const allArguments = math.MaxInt

// pathArguments maps each command to the number of its leading arguments that may refer to existing
// files or directories. Message texts, child commands and output files are never expanded.
var pathArguments = map[string]int{
	"publish":        allArguments,
	"receive":        1,
	"track":          1,
	"keyring list":   1,
	"keyring allow":  2,
	"keyring revoke": 1,
	"tester run":     1,
	"tester show":    1,
}

// expandWildcards makes the commands of pathArguments below cmd expand * and ?. They do so after
// parsing their flags, so that no file name is mistaken for a flag.
func expandWildcards(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		expandWildcards(sub)
	}
	_, name, _ := strings.Cut(cmd.CommandPath(), " ")
	paths, ok := pathArguments[name]
	if !ok {
		return
	}
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		args, err := expandPaths(args, paths)
		if err != nil {
			return err
		}
		return run(cmd, args)
	}
}

// expandPaths expands the first n arguments. Only a command that takes any number of paths
// accepts several matches: a second match must not become a name or a destination.
func expandPaths(args []string, n int) ([]string, error) {
	var expanded []string
	for i, arg := range args {
		_, err := curve.ParseKey(arg)
		isKey := err == nil && n != allArguments // keys may contain * and ?
		if i >= n || isKey {
			expanded = append(expanded, arg)
			continue
		}
		matches, err := glob(console.ExpandHome(arg))
		if err != nil {
			return nil, err
		}
		if len(matches) > 1 && n != allArguments {
			return nil, console.Usagef("%s matches %d names, such as %s and %s, but only one is allowed", arg, len(matches), matches[0], matches[1])
		}
		expanded = append(expanded, matches...)
	}
	return expanded, nil
}
