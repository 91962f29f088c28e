package chat

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
)

// A LoginItem is the name of a chat that runs when the user logs in. It must be a valid file name.
type LoginItem string

// loginArgs follow the program in every item.
var loginArgs = []string{"chat", "--background"}

// Enable creates or replaces the item, even if the user has disabled it in the system's settings. The program
// does not run in a shell.
func (item LoginItem) Enable(program string, flags []string) error {
	command, err := quoteAll(slices.Concat([]string{program}, loginArgs, flags))
	if err != nil {
		return err
	}
	if err := item.write(command); err != nil {
		return err
	}
	return item.allow()
}

func quoteAll(words []string) (string, error) {
	var quoted []string
	for _, word := range words {
		if !utf8.ValidString(word) || strings.ContainsFunc(word, unicode.IsControl) {
			return "", fmt.Errorf("%q contains a character that a login item cannot store: choose another value", word)
		}
		quoted = append(quoted, quote(word))
	}
	return strings.Join(quoted, " "), nil
}

// replaceArg removes an argument from the item's command, if it has that, and appends another.
func (item LoginItem) replaceArg(old, arg string) error {
	command, readErr := item.read()
	quoted, err := quoteAll([]string{arg})
	if err := errors.Join(readErr, err); err != nil {
		return err
	}
	return item.write(strings.ReplaceAll(command+" ", " "+quote(old)+" ", " ") + quoted)
}

// Disable removes the item, if it exists.
func (item LoginItem) Disable() error {
	if err := item.remove(); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Has reports whether the item exists, and its command includes all of args.
func (item LoginItem) Has(args ...string) bool {
	command, err := item.read()
	isMissing := func(arg string) bool { return !strings.Contains(command+" ", " "+quote(arg)+" ") }
	return err == nil && !slices.ContainsFunc(args, isMissing)
}

// HasValue reports whether the item's command has a value after a prefix such as "--name=".
func (item LoginItem) HasValue(prefix string) bool {
	command, err := item.read()
	return err == nil && strings.Contains(command, prefix) && !item.Has(prefix)
}

// WillRun reports whether the item exists, its program does too, and the system has not disabled it.
func (item LoginItem) WillRun() bool {
	_, isOrphaned := item.orphanedArgs()
	return item.Has() && !isOrphaned && !item.isBlocked()
}

// Repair replaces the item's program if that no longer exists, as after an upgrade into another directory.
func (item LoginItem) Repair(program string) error {
	args, isOrphaned := item.orphanedArgs()
	if !isOrphaned || item.isBlocked() {
		return nil
	}
	command, _ := item.read()
	// Once /tmp has been cleared, another user could put their own program at the same path.
	if isInSharedDir(program) && !isInSharedDir(unquote(strings.TrimSuffix(command, args))) {
		return fmt.Errorf("%s is below a directory that all users can write to: install it elsewhere, and start it once", program)
	}
	quoted, err := quoteAll([]string{program})
	if err != nil {
		return err
	}
	return item.write(quoted + args)
}

// isInSharedDir reports whether a path is below a directory that all users can write to. On Windows, most seem to be.
func isInSharedDir(path string) bool {
	dir := filepath.Dir(path)
	info, err := os.Stat(dir)
	if err == nil && info.Mode()&0o002 != 0 {
		return true
	}
	return dir != path && isInSharedDir(dir)
}

// orphanedArgs reports whether the item's program is missing, and returns the rest of its command.
func (item LoginItem) orphanedArgs() (args string, isOrphaned bool) {
	command, _ := item.read()
	start, _ := quoteAll(loginArgs)
	i := strings.Index(command, " "+start)
	if i < 0 {
		return "", false
	}
	program := unquote(command[:i])
	_, err := os.Stat(program)
	isEdited := quote(program) != command[:i] || !filepath.IsAbs(program) // such as a wrapper with arguments
	return command[i:], !isEdited && errors.Is(err, fs.ErrNotExist)
}

// stableProgram returns the path of this program for a login item. It prefers a symbolic link, because package
// managers such as Homebrew and Nix point one at a new directory in each upgrade. Call it early: after an
// upgrade, the link leads to another file.
func stableProgram() string {
	program, err := os.Executable()
	if err != nil {
		return ""
	}
	return linkTo(program, os.Args[0], filepath.Base(program))
}

// linkTo returns the path of the first command that runs program through a symbolic link, or else program.
func linkTo(program string, commands ...string) string {
	target, _ := filepath.EvalSymlinks(program)
	for _, command := range commands {
		path, lookErr := execute.LookPath(command)
		path, absErr := filepath.Abs(path)
		resolved, linkErr := filepath.EvalSymlinks(path)
		if errors.Join(lookErr, absErr, linkErr) == nil && resolved == target && path != target {
			return path
		}
	}
	return program
}
