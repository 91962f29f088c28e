package cli

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// Cron, sudo and desktop menus do not pass on the variables of a shell's profile. So a run that the environment has
// secured leaves a mark, which stops later runs from using an open mesh by accident.
//
// The mark is a directory for each cluster, with an empty file for each variable. Files are only ever added, so runs
// need no lock, and a run that has nothing new writes nothing.

// ErrLostSecurity is the reason for the usage error of a run that is open, although earlier ones were not.
var ErrLostSecurity = errors.New("this run would let anybody on the network connect")

// configVariable secures a run if it leads to the default roster.
const configVariable = "XDG_CONFIG_HOME"

// markSecured records the variables that have secured this run, if any. Call it once the security has been loaded.
func (f *SecurityFlags) markSecured() {
	home := homeDir()
	if isTesterHost() || !disk.IsDir(home) { // A service's home may be /nonexistent, which root could create.
		return
	}
	clusters := []string{f.cluster()}
	if variableSetting(f.cmd.Flags().Lookup("cluster")) != "" { // A run without the environment loses its cluster too.
		clusters = append(clusters, "")
	}
	for _, variable := range f.securingVariables(home) {
		for _, cluster := range clusters {
			_ = addMark(markDir(home, cluster), variable) // A service with a read-only home must still run.
		}
	}
}

// MarkNewRoster does for a command that has created the roster directory dir what Config does for one that uses it.
func (f *MeshFlags) MarkNewRoster(dir string) {
	if !f.isOnHost() {
		f.security.usedRoster = dir
		f.security.markSecured()
	}
}

func addMark(dir, variable string) error {
	path := filepath.Join(dir, variable)
	if disk.Exists(path) {
		return nil
	}
	if err := disk.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return disk.Create(path, 0o600, nil)
}

// securingVariables returns the variables that keep strangers out of this run.
func (f *SecurityFlags) securingVariables(home string) []string {
	inEffect := func(flags ...string) (variables []string) {
		for _, name := range flags {
			if variable := variableSetting(f.cmd.Flags().Lookup(name)); variable != "" {
				variables = append(variables, variable)
			}
		}
		return variables
	}
	switch {
	case f.whyOpen() != "":
		return nil
	case f.usedRoster == "" && inEffect("allow", "secret-file") == nil: // A certificate alone keeps nobody out.
		return nil
	case f.usedRoster == "":
		return inEffect(otherSecurity...)
	case f.roster != "":
		return inEffect("roster")
	}
	isInVariable := f.usedRoster == rosterIn(os.Getenv(configVariable))
	isFoundWithoutIt := f.usedRoster == rosterIn(configIn(home))
	if isInVariable && !isFoundWithoutIt {
		return []string{configVariable}
	}
	return nil
}

// refuseLost returns a usage error if this user, or the one who has invoked sudo, has a mark for the cluster. Call it
// if strangers on other hosts could connect, and the user has not accepted that.
func (f *SecurityFlags) refuseLost() error {
	_, invokerHome := invoker()
	for _, home := range []string{homeDir(), invokerHome} {
		if home == "" || isTesterHost() {
			continue
		}
		dir := markDir(home, f.cluster())
		entries, _ := os.ReadDir(dir) // A service may be barred from its home, and has then left no mark.
		var variables []string
		for _, entry := range entries {
			variables = append(variables, entry.Name())
		}
		variables = slices.DeleteFunc(variables, func(name string) bool {
			isIgnoredAnyway := name == configVariable && f.usesPrivateMesh()
			return isIgnoredAnyway || strings.HasPrefix(name, ".") // The latter is a temporary file.
		})
		if len(variables) > 0 {
			return console.Usagef("%w, although %s secured earlier runs. Cron and sudo do not read your shell's profile.\n"+
				"Give this run the same setting, or pass --insecure to use an open mesh.\n"+
				"If you no longer secure this mesh, remove the directory %s",
				ErrLostSecurity, strings.Join(variables, " and "), dir)
		}
	}
	return nil
}

// cluster returns the value of --cluster. A gossip hub has none.
func (f *SecurityFlags) cluster() string {
	if flag := f.cmd.Flags().Lookup("cluster"); flag != nil {
		return flag.Value.String()
	}
	return ""
}

// markDir returns the mark of a cluster. It ignores configVariable, which may be what a run has lost.
func markDir(home, cluster string) string {
	name := formats.SecuredDir
	if cluster != "" {
		digest := sha256.Sum256([]byte(cluster)) // A cluster's name may not be valid for a file.
		name += fmt.Sprintf("-%x", digest[:8])
	}
	return filepath.Join(configIn(home), "zyre", name)
}

// homeDir returns the user's home directory, even for a service that has no $HOME, or "".
func homeDir() string {
	if home, err := os.UserHomeDir(); err == nil {
		return home
	}
	if me, err := user.Current(); err == nil {
		return me.HomeDir
	}
	return ""
}

// isTesterHost reports whether this process runs in the private network of zyre tester app, with the user's home.
func isTesterHost() bool { return os.Getenv(lifecycle.TesterHostsVariable) != "" }
