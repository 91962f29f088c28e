package transfer

import (
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// checkArchiveInbox returns an error if hidden files in dir could become the user's settings: it is the home
// directory, contains that, or is in one of its hidden directories. Nor may it contain the configuration
// directory, or roster, which may be empty.
func checkArchiveInbox(dir, roster string) error {
	given, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	resolved := disk.ResolveExisting(dir)
	for _, home := range homeDirs() {
		_, containsHome := pathBelow(resolved, disk.ResolveExisting(home))
		if containsHome || isHiddenIn(home, given) || isHiddenIn(home, resolved) {
			return console.Usagef("--archive lets senders create hidden files, so %s must not be your home directory, contain it, "+
				"or be one of its hidden directories: choose a directory such as ~/inbox", console.Escape(dir))
		}
	}
	config, _ := os.UserConfigDir() // Without one, there is nothing to protect.
	for _, state := range []string{config, roster} {
		if _, isInside := pathBelow(resolved, disk.ResolveExisting(state)); state != "" && isInside {
			return console.Usagef("--archive lets senders create hidden files, so %s must not contain %s: choose another directory",
				console.Escape(dir), console.Escape(state))
		}
	}
	return nil
}

// homeDirs returns the home directory according to the environment, which a service may lack, and to the account.
func homeDirs() (dirs []string) {
	if home, err := os.UserHomeDir(); err == nil {
		dirs = append(dirs, home)
	}
	if account, err := user.Current(); err == nil && account.HomeDir != "" {
		dirs = append(dirs, account.HomeDir)
	}
	return dirs
}

// Contains reports whether inner is outer, or a directory below it, even through a bind mount. Both must be real paths.
func Contains(outer, inner string) bool {
	_, isInside := pathBelow(outer, inner)
	return isInside
}

// pathBelow returns the segments that lead from outer to inner. It compares directories by identity, because
// they can have several spellings.
func pathBelow(outer, inner string) (segments []string, isInside bool) {
	top, topErr := os.Stat(outer)
	for previous := ""; inner != previous; inner = filepath.Dir(inner) {
		previous = inner
		info, err := os.Stat(inner)
		if isSame := topErr == nil && err == nil && os.SameFile(top, info); isSame || inner == outer {
			return segments, true
		}
		segments = append(segments, filepath.Base(inner))
	}
	return nil, false
}

func isHiddenIn(home, dir string) bool {
	segments, _ := pathBelow(home, dir)
	return slices.ContainsFunc(segments, func(segment string) bool { return strings.HasPrefix(segment, ".") })
}
