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

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

// A completion observes the mesh until nothing has changed for completionQuietTime since a peer was found, or
// for at most completionTimeout. Leaving takes at most completionCloseTimeout. Including program startup, the
// user should wait less than 300 ms.
const (
	completionQuietTime    = 50 * time.Millisecond
	completionTimeout      = 130 * time.Millisecond
	completionCloseTimeout = 30 * time.Millisecond
)

// Words returns the completions of an argument, from a node that has discovered its peers.
type Words func(*zyre.Node) []string

// CompleteFirst completes the first argument of cmd with names from the mesh that the command's flags select.
func (f *MeshFlags) CompleteFirst(cmd *cobra.Command, words Words) {
	look := f.completion(words)
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return look(cmd, args, begun)
	}
}

// flagWords maps the placeholder in a flag's help to the completions for its value.
var flagWords = map[string]Words{
	"group": GroupNames, "peer": PeerNames, "node": PeerNames, "service": ServiceNames,
	"ID":       ofEachPeer(func(p zyre.Peer) string { return p.ID.String() }),
	"endpoint": ofEachPeer(func(p zyre.Peer) string { return p.Endpoint }),
}

// headerValue is the value of --header. Through it, a completion finds the MeshFlags of a command.
type headerValue struct {
	*listValue
	mesh *MeshFlags
}

// pathArgument matches the usage of commands with an argument that is a path.
var pathArgument = regexp.MustCompile(`FILE|DIR|SRC|PLAN|KEYRING|COMMAND`)

// pathPlaceholders are the names that the help gives to flag values that are paths.
var pathPlaceholders = []string{"file", "directory", "program", "DIR:ALIAS"}

// completeArguments sets up the completions of cmd and its subcommands, offering files only where a path is expected.
// Call it only for a completion request, because cobra never releases a command whose flags have completions.
func completeArguments(cmd *cobra.Command) {
	if !cmd.HasSubCommands() && cmd.ValidArgsFunction == nil && !pathArgument.MatchString(cmd.Use) {
		cmd.ValidArgsFunction = cobra.NoFileCompletions
	}
	completeFlags(cmd)
	for _, sub := range cmd.Commands() {
		completeArguments(sub)
	}
}

// completeFlags completes the values of cmd's flags, and joins each flag's help into one line, as shells display it.
func completeFlags(cmd *cobra.Command) {
	var header headerValue
	if flag := cmd.Flags().Lookup("header"); flag != nil {
		header, _ = flag.Value.(headerValue)
	}
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		words := cobra.NoFileCompletions
		value, usage := pflag.UnquoteUsage(flag)
		flag.Usage = strings.ReplaceAll(usage, "\n", " ")
		_, isPath := flag.Value.(*pathValue)
		switch {
		case header.mesh != nil && flagWords[value] != nil:
			words = header.mesh.completion(flagWords[value])
		case flag.Name == "log-level":
			words = cobra.FixedCompletions([]string{"debug", "info", "warn", "error", "off"}, cobra.ShellCompDirectiveNoFileComp)
		case flag.Name == "interface":
			words = func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
				_, have := missingInterfaces("*")
				if !slices.Contains(have, "lo") { // the name differs on other systems
					have = append(have, "lo")
				}
				return have, cobra.ShellCompDirectiveNoFileComp
			}
		case isPath || slices.Contains(pathPlaceholders, value):
			return
		}
		_ = cmd.RegisterFlagCompletionFunc(flag.Name, words) // fails for unknown flags only
	})
}

// completion looks up names in the mesh. It returns none on failure, because the shell cannot display errors.
func (f *MeshFlags) completion(words Words) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
		const none = cobra.ShellCompDirectiveNoFileComp
		if readVariables(cmd, nil) != nil {
			return nil, none
		}
		f.idFile = ""
		f.LogLevel = LogOff // a running node may have the ID
		cfg, err := f.Config(io.Discard)
		if err != nil {
			return nil, none
		}
		node, err := zyre.Start(cmd.Context(), zyre.Config{
			Cluster: cfg.Cluster, Interface: cfg.Interface, BeaconPort: cfg.BeaconPort, Security: cfg.Security,
			Peers: cfg.Peers, GossipConnect: cfg.GossipConnect, NoReverse: cfg.NoReverse,
			Headers: map[string]string{lookup.BriefHeader: "complete"}, Discard: true, Logger: cfg.Logger,
		})
		if err != nil {
			return nil, none
		}
		awaitDiscovery(cmd.Context(), node)
		found := slices.DeleteFunc(words(node), func(s string) bool { return !strings.HasPrefix(s, begun) })
		slices.Sort(found)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(cmd.Context()), completionCloseTimeout)
		defer cancel()
		_ = node.Close(ctx)
		return slices.Compact(found), none
	}
}

// awaitDiscovery waits until node has discovered its peers; see completionQuietTime.
func awaitDiscovery(ctx context.Context, node *zyre.Node) {
	ctx, cancel := context.WithTimeout(ctx, completionTimeout)
	defer cancel()
	for changed := true; changed; {
		wait := completionTimeout
		if len(node.Peers()) > 0 {
			wait = completionQuietTime
		}
		round, cancel := context.WithTimeout(ctx, wait)
		calls := 0 // the first is immediate, and the second follows a change
		changed = node.WaitFor(round, func() bool { calls++; return calls > 1 }) == nil
		cancel()
	}
}

// PeerNames returns the names of all peers and their members. It uses a peer's ID if its name is ambiguous or not Typable.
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

// ofEachPeer returns the completions that word makes of the peers.
func ofEachPeer(word func(zyre.Peer) string) Words {
	return func(node *zyre.Node) (words []string) {
		for _, p := range node.Peers() {
			words = append(words, word(p))
		}
		return words
	}
}

// GroupNames returns the groups of all peers, except for internal ones.
func GroupNames(node *zyre.Node) []string {
	return typableGroups(node, func(g string) (string, bool) { return g, console.IsTalk(g) })
}

// ServiceNames returns the services that peers offer.
func ServiceNames(node *zyre.Node) []string {
	return typableGroups(node, func(g string) (string, bool) {
		name, ok := strings.CutPrefix(g, naming.ServiceGroup)
		return name, ok && !strings.Contains(name, "/")
	})
}

// MapNames returns the shared maps that peers have.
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

// Typable reports whether a word from a peer is safe to pass to a shell. It may contain only letters, digits,
// inner spaces and punctuation that no shell interprets, and must not look like a flag.
func Typable(word string) bool {
	return word != "" && word[0] != '-' && strings.TrimSpace(word) == word && !strings.ContainsFunc(word, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsMark(r) && !unicode.IsDigit(r) && !strings.ContainsRune(" -_.+/", r)
	})
}
