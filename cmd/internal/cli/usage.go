package cli

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// meshAnnotation marks the flags that MeshFlags adds to a command.
const meshAnnotation = "mesh"

// commonFlags are the mesh flags that appear in the help of every command. "zyre help flags" lists the rest.
var commonFlags = []string{"name", "interface", "peer", "roster", "secret-file", "json"}

// flagsHelp introduces the list in "zyre help flags".
const flagsHelp = `Use these flags to configure discovery, security, timeouts and logging. By
default, nodes find each other with UDP broadcasts called beacons. Traffic is
not encrypted unless you use a roster, a passphrase or keys.

A name such as $ZYRE_NAME is an environment variable that sets the flag if you
do not pass it. Write times as 500ms, 10s, 5m or 2d.

Examples:
  zyre peers --interface lo             # stay on this host
  zyre listen --name bob --cluster LAB  # join a separate mesh named LAB`

// NewFlagsTopic returns the help topic that lists all mesh flags.
func NewFlagsTopic() *cobra.Command {
	topic := &cobra.Command{Use: "flags", Short: "Flags of all commands that join a mesh", Hidden: true}
	topic.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		var example cobra.Command
		new(MeshFlags).Add(&example)
		_, _ = fmt.Fprintf(cmd.OutOrStdout(), "%s\n\n%s:\n%s", flagsHelp, cmd.Short, listFlags(example.Flags()))
	})
	return topic
}

// usage writes the usage, examples, subcommands and flags of a command.
func usage(cmd *cobra.Command) error {
	var b strings.Builder
	section := func(title, text string) {
		if text != "" {
			fmt.Fprintf(&b, "\n%s:\n%s\n", title, strings.TrimRight(text, "\n"))
		}
	}
	fmt.Fprintf(&b, "Usage:\n  %s\n", cmd.UseLine())
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "  %s [command]\n", cmd.CommandPath())
	}
	if len(cmd.Aliases) > 0 {
		section("Aliases", "  "+cmd.NameAndAliases())
	}
	section("Examples", cmd.Example)
	if featured := featuredCommands(cmd); len(featured) > 0 {
		section("Main commands", describeCommands(featured))
		section("More commands", summarizeGroups(cmd, featured))
	} else {
		listGroups(cmd, section)
	}
	section(fmt.Sprintf("Help topics (%s help TOPIC)", cmd.Root().Name()), describeCommands(topicsOf(cmd)))
	own, common := splitFlags(cmd)
	section("Flags", listFlags(own))
	section("Common flags", listFlags(common))
	section("Global flags", listFlags(cmd.InheritedFlags()))
	if common.HasFlags() {
		fmt.Fprintf(&b, "\nRun '%s help flags' for more flags: discovery, security, timeouts and logs.\n", cmd.Root().Name())
	}
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "\nRun '%s COMMAND --help' for details.\n", cmd.CommandPath())
	}
	_, err := fmt.Fprint(cmd.OutOrStderr(), b.String())
	return err
}

// listFlags lists flags with their descriptions wrapped to the page, ignoring line breaks in the source.
func listFlags(flags *pflag.FlagSet) string {
	listed := pflag.NewFlagSet("", pflag.ContinueOnError)
	listed.SortFlags = false
	flags.VisitAll(func(f *pflag.Flag) {
		shown := *f
		shown.Usage = strings.Join(strings.Fields(f.Usage), " ")
		if f.Value.Type() == "bool" {
			shown.Value = plainSwitch{f.Value}
		}
		listed.AddFlag(&shown)
	})
	return listed.FlagUsagesWrapped(console.PageWidth)
}

// plainSwitch makes pflag list a boolean flag as --json, and not as --json[=true|false].
type plainSwitch struct{ pflag.Value }

func (plainSwitch) Type() string     { return "boolfunc" }
func (plainSwitch) IsBoolFlag() bool { return true }

// splitFlags returns a command's own flags, and the mesh flags that are common or that its help mentions.
func splitFlags(cmd *cobra.Command) (own, common *pflag.FlagSet) {
	own = pflag.NewFlagSet("", pflag.ContinueOnError)
	own.SortFlags = false
	common = pflag.NewFlagSet("", pflag.ContinueOnError)
	common.SortFlags = false
	words := strings.FieldsFunc(cmd.Long+" "+cmd.Example, func(r rune) bool { return r != '-' && !unicode.IsLetter(r) })
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		_, isMeshFlag := f.Annotations[meshAnnotation]
		switch {
		case !isMeshFlag:
			own.AddFlag(f)
		case slices.Contains(commonFlags, f.Name), slices.Contains(words, "--"+f.Name):
			common.AddFlag(f)
		}
	})
	return own, common
}
