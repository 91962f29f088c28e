package cli

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

// RosterUse describes how a command uses the roster directory.
type RosterUse int

// The uses of a roster's directory.
const (
	RosterIfAny RosterUse = iota // the roster secures the command, unless other flags override it
	RosterOnly                   // the command operates on the roster, which must exist
	RosterNew                    // the command creates or deletes the directory, and does not open it
)

// rosterSyncTimeout is the timeout of AwaitNewestRoster. On a LAN, a member responds in a tenth of that time.
const rosterSyncTimeout = 500 * time.Millisecond

// otherSecurity are the flags that take the place of a roster.
var otherSecurity = []string{"cert", "allow", "secret-file"}

// privateMeshCommands are the commands that create their own meshes, and ignore the default roster.
var privateMeshCommands = []string{"demo", "bench", "tester"}

// DefaultRoster returns the directory that applies without --roster, or "" if the user has no configuration
// directory. Tests replace the function, so that they ignore the developer's roster.
var DefaultRoster = func() string {
	dir, err := os.UserConfigDir()
	if err != nil { // A service that has no $HOME must not leave the secure mesh of its user.
		home := homeDir()
		if home == "" {
			return ""
		}
		dir = configIn(home)
	}
	return rosterIn(dir)
}

// rosterIn returns the default roster directory in a configuration directory.
func rosterIn(config string) string { return filepath.Join(config, "zyre", "roster") }

// configIn returns the default configuration directory of the user with the given home directory.
func configIn(home string) string {
	switch runtime.GOOS {
	case "darwin":
		return filepath.Join(home, "Library", "Application Support")
	case "windows":
		return filepath.Join(home, "AppData", "Roaming")
	}
	return filepath.Join(home, ".config")
}

func (f *SecurityFlags) addRoster(cmd *cobra.Command) {
	usage := "secure this node with the roster (membership list) in this `directory`; --roster= with --insecure uses none " +
		"(default: zyre/roster in your configuration directory, if it exists)"
	if f.Use != RosterIfAny {
		usage = "`directory` that stores this member's key and roster (default: zyre/roster in your " +
			"configuration directory)"
	}
	PathVar(cmd.Flags(), &f.roster, "roster", usage)
	BindVariables(cmd, "roster")
}

// RosterDir returns the directory that a command about the roster works on.
func (f *SecurityFlags) RosterDir() (string, error) {
	switch {
	case f.roster != "":
		return f.roster, nil
	case f.cmd.Flags().Changed("roster"):
		return "", console.Usagef("--roster is empty: pass a directory")
	case DefaultRoster() == "":
		return "", console.Usagef("this user has no configuration directory: pass --roster or set ZYRE_ROSTER")
	case f.Use == RosterOnly && !rosterfile.Dir(DefaultRoster()).IsMember():
		_, err := checkInvoker() // Without a roster, the command fails anyway, so it needs no notice.
		return DefaultRoster(), err
	}
	return DefaultRoster(), nil
}

// A rosterChoice is the result of chooseRoster.
type rosterChoice struct {
	dir    string // the directory whose roster secures the command, or ""
	notice string // why a roster that the user may expect is not used, or ""
}

// chooseRoster decides whether a roster secures the command.
func (f *SecurityFlags) chooseRoster() (rosterChoice, error) {
	if f.Use != RosterIfAny {
		dir, err := f.RosterDir()
		return rosterChoice{dir: dir}, err
	}
	fs := f.cmd.Flags()
	other := f.otherSecurity()
	named := fs.Lookup("roster")
	switch {
	case f.roster == "":
	case other == nil, named.Changed && !other.Changed: // the command line wins over the environment
		return rosterChoice{dir: f.roster}, nil
	case named.Changed == other.Changed:
		return rosterChoice{}, console.Usagef("%s and %s cannot be used together: both control who may join", Source(fs, "roster"), Source(fs, other.Name))
	}
	dir := f.roster
	if dir == "" && !f.usesPrivateMesh() && DefaultRoster() != "" && rosterfile.Dir(DefaultRoster()).IsMember() {
		dir = DefaultRoster()
	}
	wantsDefault := !named.Changed && other == nil && !f.usesPrivateMesh()
	switch {
	case dir == "" && wantsDefault:
		notice, err := checkInvoker()
		if err != nil {
			err = console.Usagef("%w, or --roster= --insecure to use none", err)
		}
		return rosterChoice{notice: notice}, err
	case dir == "":
		return rosterChoice{}, nil
	case named.Changed:
		return rosterChoice{notice: "--roster= turns off the roster in " + dir}, nil
	case other != nil:
		return rosterChoice{notice: Source(fs, other.Name) + " turns off the roster in " + dir}, nil
	}
	return rosterChoice{dir: dir}, nil
}

// otherSecurity returns a flag that takes the place of a roster, or nil. It prefers one that was set on the command line.
func (f *SecurityFlags) otherSecurity() *pflag.Flag {
	var found *pflag.Flag
	for _, name := range otherSecurity {
		flag := f.cmd.Flags().Lookup(name)
		isPreferred := found == nil || flag.Changed
		if flag.Value.String() != "" && isPreferred {
			found = flag
		}
	}
	return found
}

func (f *SecurityFlags) usesPrivateMesh() bool {
	top := f.cmd
	for top.HasParent() && top.Parent().HasParent() {
		top = top.Parent()
	}
	return slices.Contains(privateMeshCommands, top.Name())
}

// rosterSecurity returns the security of a member's node.
func (f *SecurityFlags) rosterSecurity(dir string) (*zyre.Security, error) {
	if f.Use == RosterNew {
		return &zyre.Security{Allow: zyre.AllowAny}, nil // a placeholder that lets --peer include a key; no node uses it
	}
	s, err := roster.Security(dir)
	if err != nil {
		return nil, err
	}
	s.Known = f.known
	f.usedRoster = dir
	return s, nil
}

// AwaitNewestRoster gives a newly started node time to fetch the roster from online members, so that the first
// command on a device that was offline follows the current rules.
func AwaitNewestRoster(ctx context.Context, node *zyre.Node) {
	ctx, cancel := context.WithTimeout(ctx, rosterSyncTimeout)
	defer cancel()
	lookup.AwaitRoster(ctx, hooks.Guard(node))
}

// UsedRoster returns the directory that Security has opened, or "".
func (f *SecurityFlags) UsedRoster() string { return f.usedRoster }

// AddForRoster is like Add for a roster command, which has no other security flags.
func (f *MeshFlags) AddForRoster(cmd *cobra.Command, use RosterUse) {
	f.security.Use = use
	f.Add(cmd)
}

// RosterDir returns the directory that a command about the roster works on.
func (f *MeshFlags) RosterDir() (string, error) { return f.security.RosterDir() }

// HideMeshFlags hides the mesh flags in the help of a command that ignores them. Scripts can still pass the
// same flags to all commands.
func HideMeshFlags(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if _, isMeshFlag := flag.Annotations[meshAnnotation]; isMeshFlag {
			delete(flag.Annotations, meshAnnotation)
			flag.Hidden = flag.Name != "roster" && flag.Name != "json"
		}
	})
}

// OverridingVariable returns an environment variable that turns off the default roster, or "".
func OverridingVariable() string {
	for _, flag := range otherSecurity {
		if os.Getenv(lifecycle.FlagVariables[flag]) != "" {
			return lifecycle.FlagVariables[flag]
		}
	}
	return ""
}
