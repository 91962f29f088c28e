package cli

import (
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// negativeNumber matches the beginning of -3.5 and -12°C. No flag looks like that.
var negativeNumber = regexp.MustCompile(`^-[.,]?[0-9]`)

// takesText reports whether the last arguments of cmd are free text.
func takesText(cmd *cobra.Command) bool {
	return strings.Contains(cmd.Use, "TEXT") || strings.Contains(cmd.Use, "VALUE")
}

// escapeNumbers prevents a negative number in a command's text from being parsed as a flag. It moves the flags
// to the front, and the other words after "--".
func escapeNumbers(root *cobra.Command, args []string) []string {
	if !slices.ContainsFunc(args, negativeNumber.MatchString) {
		return args
	}
	cmd, rest, err := root.Find(args)
	if err != nil || !takesText(cmd) {
		return args
	}
	path := strings.Fields(cmd.CommandPath())[1:]
	var flags, words []string
	for len(rest) > 0 {
		arg := rest[0]
		taken := 1
		switch {
		case arg == "--":
			words = append(words, rest[1:]...)
			taken = len(rest)
		case arg == "-" || !strings.HasPrefix(arg, "-") || negativeNumber.MatchString(arg):
			words = append(words, arg)
		case !wantsNextWord(cmd, arg):
			flags = append(flags, arg)
		case len(rest) == 1:
			return slices.Concat(path, rest) // Let cobra report the missing value.
		default:
			taken = 2
			flags = append(flags, rest[:2]...)
		}
		rest = rest[taken:]
	}
	return slices.Concat(path, flags, []string{"--"}, words)
}

// wantsNextWord reports whether arg is a flag of cmd whose value is the next argument.
func wantsNextWord(cmd *cobra.Command, arg string) bool {
	if name, isLong := strings.CutPrefix(arg, "--"); isLong {
		flag := cmd.Flags().Lookup(name)
		return flag != nil && flag.NoOptDefVal == ""
	}
	for i := 1; i < len(arg); i++ {
		if flag := cmd.Flags().ShorthandLookup(arg[i : i+1]); flag != nil && flag.NoOptDefVal == "" {
			return i == len(arg)-1
		}
	}
	return false
}
