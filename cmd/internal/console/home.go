package console

import (
	"os"
	"path/filepath"
	"strings"
)

// ExpandHome replaces a leading ~ with the home directory, unless the working directory contains an
// entry with that name.
func ExpandHome(path string) string {
	rest, ok := strings.CutPrefix(path, "~")
	continuesName := rest != "" && rest[0] != '/' && rest[0] != filepath.Separator // as in ~user
	if !ok || continuesName {
		return path
	}
	if _, err := os.Lstat("~"); err == nil {
		return path
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return path
	}
	return home + rest
}
