package chat

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// maxPassphraseList limits the list of passphrases, in bytes.
const maxPassphraseList = 1 << 20

// A passphraseStore is a state directory, in which the window saves passphrases. One file has the current
// passphrase, in the format of --secret-file. Another lists all that were ever chosen, because each is the only
// way back to its mesh.
type passphraseStore string

func (p passphraseStore) path() string { return filepath.Join(string(p), formats.ChatPassphrase) }

func (p passphraseStore) listPath() string { return filepath.Join(string(p), formats.ChatPassphrases) }

// isUsed reports whether the window may have saved a passphrase. That includes a state directory that exists,
// but cannot be searched.
func (p passphraseStore) isUsed() bool {
	mayExist := func(path string) bool {
		_, err := os.Lstat(path)
		return !errors.Is(err, fs.ErrNotExist)
	}
	info, err := os.Stat(string(p))
	return err == nil && info.IsDir() && (mayExist(p.path()) || mayExist(p.listPath()))
}

// current returns the passphrase. It requires the line ending, because the start of a passphrase would silently
// select another mesh, and be easier to guess.
func (p passphraseStore) current() (string, error) {
	text, err := textfile.Bytes(p.path(), cli.MaxSecret, textfile.OwnerReads)
	if err != nil {
		return "", err
	}
	passphrase, ok := parsePassphrase(string(text))
	if !ok {
		return "", fmt.Errorf("%s is %w", p.path(), disk.ErrDamaged)
	}
	return passphrase, nil
}

// parsePassphrase returns the passphrase in a complete line.
func parsePassphrase(line string) (passphrase string, ok bool) {
	passphrase = strings.TrimRight(line, "\r\n")
	isText := utf8.ValidString(passphrase) && !strings.ContainsFunc(passphrase, unicode.IsControl)
	return passphrase, isText && passphrase != "" && passphrase != line
}

// list returns the passphrases that were chosen, the latest first. It skips damaged lines, and then keeps a copy.
func (p passphraseStore) list() (all []string, _ error) {
	text, err := textfile.Bytes(p.listPath(), maxPassphraseList, textfile.OwnerReads)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for line := range strings.Lines(string(text)) {
		if passphrase, ok := parsePassphrase(line); ok {
			all = append(all, passphrase)
		} else {
			err = disk.Damaged(p.listPath())
		}
	}
	return all, err
}

// set replaces the current passphrase. After an error, the next start uses the same one as before.
func (p passphraseStore) set(passphrase string) error {
	if _, ok := parsePassphrase(passphrase + "\n"); !ok {
		return errors.New("it contains a control character")
	}
	if len(passphrase) >= cli.MaxSecret {
		return fmt.Errorf("it is longer than %d bytes", cli.MaxSecret-1)
	}
	all, err := p.list()
	if err != nil && !errors.Is(err, disk.ErrDamaged) {
		return err
	}
	if current, err := p.current(); err == nil && !slices.Contains(all, current) {
		all = slices.Insert(all, 0, current)
	}
	all = slices.DeleteFunc(all, func(other string) bool { return other == passphrase })
	wasUsed := p.isUsed()
	err = writeLines(p.listPath(), slices.Insert(all, 0, passphrase)...)
	if err == nil {
		err = writeLines(p.path(), passphrase)
	}
	if err == nil {
		_, err = p.current() // fails on a file system that has no private files
	}
	if err != nil && !wasUsed { // either file would keep the next chat from starting
		_ = disk.OS.Remove(p.path())
		_ = disk.OS.Remove(p.listPath())
	}
	return err
}

// writeLines atomically replaces a file with one that only the user can read.
func writeLines(path string, lines ...string) error {
	_ = disk.OS.Chmod(path, 0o600) // Replace keeps the mode of an existing file, and reports other problems
	return disk.Replace(disk.OS, path, 0o600, func(w io.Writer) error {
		_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n")
		return err
	})
}
