package chat

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
)

// Limits for the name of a saved file, in bytes. They leave room for a number.
const (
	maxStem      = 200
	maxExtension = 20
)

// downloadDir returns where /get saves files.
func downloadDir(inbox string) string {
	if inbox != "" {
		return inbox
	}
	if home, err := os.UserHomeDir(); err == nil {
		if info, err := os.Stat(filepath.Join(home, "Downloads")); err == nil && info.IsDir() {
			return filepath.Join(home, "Downloads")
		}
	}
	return "."
}

// deviceName matches the names that Windows keeps for devices.
var deviceName = regexp.MustCompile(`(?i)^(CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(COM|LPT)[0-9¹²³]) *(\.|$)`)

// safeName converts a name that a sender has chosen to that of an ordinary, visible file on every system.
func safeName(name string) string {
	name = name[strings.LastIndexAny(name, `/\`)+1:]
	name = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) || strings.ContainsRune(`<>:"|?*`, r) {
			return '_'
		}
		return r
	}, name)
	name = strings.TrimLeft(name, ". -") // a dash would make it a flag of other commands
	extension := filepath.Ext(name)
	if len(extension) > maxExtension {
		extension = ""
	}
	name = string(console.Truncate([]byte(strings.TrimSuffix(name, extension)), maxStem)) + extension
	name = cmp.Or(strings.TrimRight(name, ". "), "file")
	if deviceName.MatchString(name) {
		return "_" + name
	}
	return name
}

// saveNew atomically saves content as a new file in dir, and returns its absolute path. It adds a number
// if the name is taken.
func saveNew(dir, name string, content io.Reader) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	part, err := createNew(filepath.Join(dir, ".zyre-"+rand.Text()))
	if err != nil {
		return "", err
	}
	defer os.Remove(part.Name()) // it is gone if all went well
	_, err = io.Copy(part, content)
	if err := cmp.Or(err, part.Sync(), part.Close()); err != nil {
		return "", err
	}
	path, err := reserve(dir, name)
	if err != nil {
		return "", err
	}
	if err := os.Rename(part.Name(), path); err != nil {
		return "", errors.Join(err, os.Remove(path))
	}
	return path, savefile.FlushName(path)
}

// reserve makes an empty file with the first free name of "plan.txt", "plan (2).txt" and so on.
func reserve(dir, name string) (string, error) {
	for n := 1; ; n++ {
		path := filepath.Join(dir, numbered(name, n))
		f, err := createNew(path)
		if err == nil {
			return path, f.Close()
		}
		if _, statErr := os.Lstat(path); !errors.Is(err, fs.ErrExist) && statErr != nil {
			return "", err
		}
	}
}

// numbered returns the name of the nth file of one name.
func numbered(name string, n int) string {
	if n == 1 {
		return name
	}
	extension := filepath.Ext(name)
	return fmt.Sprintf("%s (%d)%s", strings.TrimSuffix(name, extension), n, extension)
}

func createNew(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
}
