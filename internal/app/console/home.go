package console

import (
	"os"
	"path/filepath"
	"strings"
)

// ExpandHome replaces ~ at the start of a path by the home folder, unless a file or
// folder has that exact name.
func ExpandHome(path string) string {
	rest, ok := strings.CutPrefix(path, "~")
	if !ok || rest != "" && rest[0] != '/' && rest[0] != filepath.Separator {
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
