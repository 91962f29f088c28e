package chat

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// The menu entry and the login item store absolute paths. When the default state directory turns up elsewhere,
// as after the home directory was renamed, the paths that have moved with it are corrected.

// A relocation is the move of a directory. The zero value moves nothing.
type relocation struct{ from, to string }

// relocationOf returns the move of the outermost directory that explains how a path has changed.
func relocationOf(from, to string) relocation {
	if from == "" || from == to {
		return relocation{}
	}
	for filepath.Base(from) == filepath.Base(to) && filepath.Dir(from) != from {
		from = filepath.Dir(from)
		to = filepath.Dir(to)
	}
	return relocation{from, to}
}

// path returns where a path is now. A file that exists only in its old place has not moved.
func (r relocation) path(old string) string {
	inside, err := filepath.Rel(r.from, old)
	if r.from == "" || err != nil || !filepath.IsLocal(inside) {
		return old
	}
	moved := filepath.Join(r.to, inside)
	if disk.Exists(old) && !disk.Exists(moved) {
		return old
	}
	return moved
}

// flag is like path for --name=value.
func (r relocation) flag(old string) string {
	name, value, _ := strings.Cut(old, "=")
	if !filepath.IsAbs(value) {
		return old
	}
	return name + "=" + r.path(value)
}

// relocated returns the record as it applies to the state directory in which it was found.
func (r LastRun) relocated(root string) LastRun {
	isGone := r.Dir != "" && !disk.Exists(r.Dir)
	if r.Root == "" && isGone && !r.hasOwnState() { // release 0.6.0 does not store Root
		r.Root = filepath.Dir(r.Dir)
	}
	r.move = relocationOf(r.Root, cli.Absolute(root))
	r.Dir = r.move.path(r.Dir)
	r.storedFlags = slices.Clone(r.Flags)
	for i, flag := range r.Flags {
		r.Flags[i] = r.move.flag(flag)
	}
	return r
}

func (r LastRun) hasOwnState() bool {
	return slices.ContainsFunc(r.Flags, func(flag string) bool { return strings.HasPrefix(flag, "--state=") })
}

// relocate renames an enabled item, and corrects those of flags that it has.
func (item LoginItem) relocate(next LoginItem, move relocation, flags []string) error {
	if !item.Has() || item.isBlocked() || next.Has() {
		return nil
	}
	command, err := item.read()
	if err != nil {
		return err
	}
	command += " "
	for _, flag := range flags {
		moved, err := quoteAll([]string{move.flag(flag)})
		if err != nil {
			return err
		}
		command = strings.ReplaceAll(command, " "+quote(flag)+" ", " "+moved+" ")
	}
	if err := next.write(strings.TrimSpace(command)); err != nil {
		return err
	}
	return item.Disable()
}
