package menu

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// confusion describes how to recognize arguments that were meant for a command with a similar name or job.
type confusion struct {
	matches func(args []string) bool
	hint    string // %s is the name of the program
}

// confusions maps the names of commands to their most likely mix-up.
var confusions = map[string]confusion{
	"publish": {isTopicAndText, `"publish" sends files; to send a message to a topic, use "%s pub TOPIC TEXT"`},
	"pub":     {isOneFile, `"pub" treats its argument as a topic; to send a file, use "%s publish FILE"`},
	"receive": {isTopicFilter, `"receive" saves files in a directory; to subscribe to topics, use "%s sub FILTER"`},
	"ping":    {hasArguments, `"ping" reaches only other "ping" commands; to see whether a node answers, and how fast, use "%s peers"`},
	"listen":  {isTopicFilter, `"listen" prints events; to subscribe to topics, use "%s sub FILTER"`},
}

// addConfusionHints makes the commands of confusions print a hint if their arguments suggest a mix-up.
// They then run or fail as usual, because the arguments may be what the user intended.
func addConfusionHints(root *cobra.Command) {
	for _, cmd := range root.Commands() {
		c, ok := confusions[cmd.Name()]
		if !ok {
			continue
		}
		validate := cmd.Args
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if c.matches(args) {
				cmd.PrintErrln("zyre: hint:", fmt.Sprintf(c.hint, root.Name()))
			}
			return validate(cmd, args)
		}
	}
}

func hasArguments(args []string) bool { return len(args) > 0 }

// isTopicAndText reports whether there are two arguments, of which neither is a path or a pattern.
func isTopicAndText(args []string) bool {
	return len(args) == 2 && !slices.ContainsFunc(args, namesFiles)
}

// isOneFile reports whether the only argument is a regular file.
func isOneFile(args []string) bool { return len(args) == 1 && disk.IsRegular(args[0]) }

// isTopicFilter reports whether the first argument has a wildcard level, and is not a path.
func isTopicFilter(args []string) bool {
	if len(args) == 0 || namesFiles(args[0]) {
		return false
	}
	levels := strings.Split(args[0], "/")
	return slices.Contains(levels, "#") || slices.Contains(levels, "+")
}

func namesFiles(arg string) bool { return hasWildcard(arg) || disk.Exists(console.ExpandHome(arg)) }
