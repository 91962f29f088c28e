package cli

import (
	"context"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

// A completion looks at the mesh until it has been quiet for lookQuiet since a peer was
// found, or for lookTime. It takes goodbyeTime at most to leave. With the start of the
// program, a user should wait for less than 300 ms.
const (
	lookQuiet   = 50 * time.Millisecond
	lookTime    = 130 * time.Millisecond
	goodbyeTime = 30 * time.Millisecond
)

// Words returns the completions of an argument, from a node that has looked around.
type Words func(*zyre.Node) []string

// CompleteFirst lets the shell complete the first argument of cmd to words of the mesh
// that the flags on its command line describe.
func (f *MeshFlags) CompleteFirst(cmd *cobra.Command, words Words) {
	look := f.completion(words)
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return look(cmd, args, begun)
	}
}

// flagWords has the words for flags by what their help calls the value.
var flagWords = map[string]Words{
	"group": GroupNames, "peer": PeerNames, "node": PeerNames, "service": ServiceNames, "ID": peerIDs, "endpoint": endpoints,
}

// completeFlags lets the shell complete the values of the flags of cmd to words of the mesh.
func (f *MeshFlags) completeFlags(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		value, _ := pflag.UnquoteUsage(flag)
		if words := flagWords[value]; words != nil {
			_ = cmd.RegisterFlagCompletionFunc(flag.Name, f.completion(words)) // fails for unknown flags only
		}
	})
}

// pathArgument matches the usage of commands with an argument that is a path.
var pathArgument = regexp.MustCompile(`FILE|DIR|SRC|PLAN|KEYRING|COMMAND`)

// completeArguments lets the shell complete what is no word of the mesh, for cmd and its
// subcommands. It offers files only where one is wanted.
func completeArguments(cmd *cobra.Command) {
	if !cmd.HasSubCommands() && cmd.ValidArgsFunction == nil && !pathArgument.MatchString(cmd.Use) {
		cmd.ValidArgsFunction = cobra.NoFileCompletions
	}
	completeOther(cmd)
	for _, sub := range cmd.Commands() {
		completeArguments(sub)
	}
}

// completeOther completes the values of the flags of cmd that are no words of the mesh:
// only paths to files. It makes each flag's help one line, as shells show it.
func completeOther(cmd *cobra.Command) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		words := cobra.NoFileCompletions
		value, usage := pflag.UnquoteUsage(flag)
		flag.Usage = strings.ReplaceAll(usage, "\n", " ")
		switch {
		case flag.Name == "log-level":
			words = cobra.FixedCompletions([]string{"debug", "info", "warn", "error", "off"}, cobra.ShellCompDirectiveNoFileComp)
		case flag.Name == "interface":
			words = func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
				_, have := missingInterfaces("*")
				if !slices.Contains(have, "lo") { // other systems name it otherwise
					have = append(have, "lo")
				}
				return have, cobra.ShellCompDirectiveNoFileComp
			}
		case value == "program", value == "folder", strings.Contains(usage, "file"):
			return
		}
		_ = cmd.RegisterFlagCompletionFunc(flag.Name, words) // fails for those of completeFlags
	})
}

// completion looks up words in the mesh. It returns none if that fails: the shell has no
// place for errors.
func (f *MeshFlags) completion(words Words) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
		const none = cobra.ShellCompDirectiveNoFileComp
		if readVariables(cmd, nil) != nil {
			return nil, none
		}
		f.idFile, f.LogLevel = "", "off" // a running node may have the ID
		cfg, err := f.Config(io.Discard)
		if err != nil {
			return nil, none
		}
		node, err := zyre.Start(cmd.Context(), zyre.Config{
			Cluster: cfg.Cluster, Interface: cfg.Interface, BeaconPort: cfg.BeaconPort, Security: cfg.Security,
			Peers: cfg.Peers, GossipConnect: cfg.GossipConnect, NoReverse: cfg.NoReverse,
			Headers: map[string]string{lookup.BriefHeader: "complete"}, Discard: true,
		})
		if err != nil {
			return nil, none
		}
		lookAround(cmd.Context(), node)
		found := slices.DeleteFunc(words(node), func(s string) bool { return !strings.HasPrefix(s, begun) })
		slices.Sort(found)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(cmd.Context()), goodbyeTime)
		defer cancel()
		_ = node.Close(ctx)
		return slices.Compact(found), none
	}
}

// lookAround waits until node knows the mesh: see lookQuiet.
func lookAround(ctx context.Context, node *zyre.Node) {
	ctx, cancel := context.WithTimeout(ctx, lookTime)
	defer cancel()
	for changed := true; changed; {
		wait := lookTime
		if len(node.Peers()) > 0 {
			wait = lookQuiet
		}
		round, cancel := context.WithTimeout(ctx, wait)
		calls := 0 // the first is at once, the second after a change
		changed = node.WaitFor(round, func() bool { calls++; return calls > 1 }) == nil
		cancel()
	}
}

// PeerNames are the names of all peers, or the IDs of those whose name is not Typable or
// belongs to several, and the names of their members.
func PeerNames(node *zyre.Node) []string {
	var words []string
	for _, p := range node.Peers() {
		if who, _ := node.Identity(p.ID); Typable(who.Name) {
			words = append(words, who.Name)
			if who.Name == p.Name {
				continue
			}
		}
		if Typable(p.Name) && len(node.PeersByName(p.Name)) == 1 {
			words = append(words, p.Name)
		} else {
			words = append(words, p.ID.String())
		}
	}
	return words
}

func peerIDs(node *zyre.Node) []string {
	var words []string
	for _, p := range node.Peers() {
		words = append(words, p.ID.String())
	}
	return words
}

func endpoints(node *zyre.Node) []string {
	var words []string
	for _, p := range node.Peers() {
		words = append(words, p.Endpoint)
	}
	return words
}

// GroupNames are the groups of all peers in which people talk.
func GroupNames(node *zyre.Node) []string {
	return typableGroups(node, func(g string) (string, bool) { return g, console.IsTalk(g) })
}

// ServiceNames are the services that peers offer.
func ServiceNames(node *zyre.Node) []string {
	return typableGroups(node, func(g string) (string, bool) {
		name, ok := strings.CutPrefix(g, naming.ServiceGroup)
		return name, ok && !strings.Contains(name, "/")
	})
}

// MapNames are the shared maps that peers have.
func MapNames(node *zyre.Node) []string {
	return typableGroups(node, func(g string) (string, bool) { return strings.CutPrefix(g, naming.MapGroup) })
}

func typableGroups(node *zyre.Node, name func(group string) (string, bool)) []string {
	var words []string
	for _, g := range node.PeerGroups() {
		if word, ok := name(g); ok && Typable(word) {
			words = append(words, word)
		}
	}
	return words
}

// Typable reports whether a word of a peer can go to a shell: it has letters, digits,
// blanks inside and a few signs that no shell interprets, and is no flag.
func Typable(word string) bool {
	return word != "" && word[0] != '-' && strings.TrimSpace(word) == word && !strings.ContainsFunc(word, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsMark(r) && !unicode.IsDigit(r) && !strings.ContainsRune(" -_.+/", r)
	})
}
