package chat

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A LoginItem is the name of a command that runs when the user logs in. It must be a valid file name.
type LoginItem string

// Enable creates or replaces the item. The command does not run in a shell.
func (item LoginItem) Enable(command []string) error {
	var words []string
	for _, word := range command {
		if !utf8.ValidString(word) || strings.ContainsFunc(word, unicode.IsControl) {
			return fmt.Errorf("%q contains a character that a login item cannot store: choose another value", word)
		}
		words = append(words, quote(word))
	}
	return item.write(strings.Join(words, " "))
}

// Disable removes the item, if it exists.
func (item LoginItem) Disable() error {
	if err := item.remove(); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// IsEnabled reports whether the item exists, and its command includes all of args.
func (item LoginItem) IsEnabled(args ...string) bool {
	text, err := item.read()
	text = strings.ReplaceAll(text, "\n", " ") + " "
	isMissing := func(arg string) bool { return !strings.Contains(text, " "+quote(arg)+" ") }
	return err == nil && !slices.ContainsFunc(args, isMissing)
}

// HasValue reports whether the item's command has a value after a prefix such as "--name=".
func (item LoginItem) HasValue(prefix string) bool {
	text, err := item.read()
	return err == nil && strings.Contains(text, prefix) && !item.IsEnabled(prefix)
}
