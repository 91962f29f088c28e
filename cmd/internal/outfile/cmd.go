package outfile

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// Check returns an error if writing an output to path would replace a store, or take the place of one of its
// side files. own is the output's kind, which it may replace. An empty path means that there is no output.
//
// Check opens the file, which releases this process's POSIX locks on it, so call it before opening a database.
func Check(cmd *cobra.Command, path string, own Kind) error {
	if path == "" {
		return nil
	}
	if err := fileguard.CheckPath(path); err != nil { // The writer may be a library that bypasses disk.Guard.
		return err
	}
	kind, err := kindOf(path)
	if err != nil {
		return fmt.Errorf("cannot check whether the output would replace stored data: %w", disk.Explain(path, err))
	}
	if kind == Other && isGivenSecret(cmd, path) {
		kind = formats.Secret
	}
	if kind == Other || kind == own {
		return nil
	}
	return fmt.Errorf("%s is %s, which the output would replace: choose another file for the output", path, kind)
}

// isGivenSecret reports whether a flag or a variable names path as a secret. A passphrase that a user has
// chosen looks like any other text.
func isGivenSecret(cmd *cobra.Command, path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	return secrets.Find(secrets.Locations{Flag: func(name string) string {
		if flag := cmd.Flags().Lookup(name); flag != nil {
			return flag.Value.String()
		}
		return ""
	}}).Contains(info)
}

// AreSame reports whether two outputs would replace each other. Neither has to exist. They may share a
// device, a pipe or a descriptor.
func AreSame(a, b string) bool {
	if a == "" || b == "" || !disk.SaveReplaces(a) {
		return false
	}
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return resolve(a) == resolve(b) || errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// resolve returns the absolute path of the file that a write to path would replace or create, without links.
func resolve(path string) string {
	dir, name := filepath.Split(path) // Cleaning would drop "x/..", which differs if x is a link.
	if real, err := filepath.EvalSymlinks(dir + "."); err == nil {
		path = filepath.Join(real, name)
	}
	if target, err := disk.PrepareStore(path); err == nil {
		path = target
	}
	dir, name = filepath.Split(path)
	if real, err := filepath.EvalSymlinks(dir + "."); err == nil {
		return filepath.Join(real, name)
	}
	return path
}
