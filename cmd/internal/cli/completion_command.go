package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

// initBash overrides the fallback that cobra's bash script calls when the bash-completion package is
// missing, because that fallback still depends on the package. Unlike bash, it keeps --group=CHAT as
// one word.
const initBash = `
__zyre_init_completion()
{
    local line=${COMP_LINE:0:COMP_POINT}
    COMPREPLY=()
    read -ra words <<<"$line"
    [[ $line != *[[:blank:]] ]] || words+=("")
    cword=$((${#words[@]} - 1))
    cur=${words[cword]} prev=${words[cword - 1]}
}
`

// adaptCompletion adapts cobra's command "completion".
func adaptCompletion(cmd *cobra.Command) {
	cmd.Short = "Print a shell completion script"
	cmd.Long = `Print a shell completion script. It completes commands and flags, and also the
names of peers, groups, services and maps in the mesh.`
	cmd.Example = "  source <(zyre completion bash)\n  zyre completion fish | source"
	cmd.Args = NoSuchCommand
	for _, shell := range cmd.Commands() {
		shell.Args = Wants(0, 0, "")
		if shell.Name() != "bash" {
			continue
		}
		shell.Long = `Print the completion script for bash. To load it in every shell, add this line
to ~/.bashrc:

	source <(zyre completion bash)`
		script := shell.RunE
		shell.RunE = func(cmd *cobra.Command, args []string) error {
			if err := script(cmd, args); err != nil {
				return err
			}
			_, err := fmt.Fprint(cmd.OutOrStdout(), initBash)
			return err
		}
	}
}
