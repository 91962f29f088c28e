package cli

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"os/user"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
)

// checkInvoker returns an error if sudo or doas has hidden the roster of the user who invoked it, so that the
// command would run outside that user's mesh. If the current user may not look for that roster, it returns a
// notice instead: most users have none, and "sudo -u" must keep working for them.
func checkInvoker() (notice string, _ error) {
	name, home := invoker()
	if home == "" {
		return "", nil
	}
	dir := rosterIn(configIn(home))
	_, err := os.Lstat(dir)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return "cannot see whether " + name + " has a roster, so using none: pass --roster DIR, or --roster= --insecure for none", nil
	case !rosterfile.Dir(dir).IsMember():
		return "", nil
	}
	return "", console.Usagef("%s has a roster, but sudo runs this command as a user without one, so it would be outside that mesh: "+
		"pass --roster %s", name, dir)
}

// invoker returns the user who has invoked sudo or doas. home is "" if there is none, or if it is unknown.
func invoker() (name, home string) {
	name = cmp.Or(os.Getenv("SUDO_USER"), os.Getenv("DOAS_USER"))
	if name == "" {
		return "", ""
	}
	home = os.Getenv("SUDO_HOME") // It also covers users that are not in /etc/passwd.
	if account, err := user.Lookup(name); home == "" && err == nil {
		home = account.HomeDir
	}
	return name, home
}
