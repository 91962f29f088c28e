package cli

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/zyre"
)

// PublishesFiles annotates a command that must use the same key in every run, because receivers accept a new
// version of a file only from the key that sent the first. Its value says what a run with a temporary key cannot do.
const PublishesFiles = "publishes-files"

// usePublisherKey makes a secure node use the user's persistent key instead of a new one, if cmd has
// the annotation PublishesFiles. If the key cannot be stored, it prints a warning and changes
// nothing.
func usePublisherKey(cmd *cobra.Command, s *zyre.Security) {
	consequence, publishes := cmd.Annotations[PublishesFiles]
	if !publishes || s == nil || s.Cert != nil {
		return
	}
	cert, err := publisherKey()
	if err != nil {
		cmd.PrintErrf("zyre: using a temporary key, so %s: %s; use --cert, or set XDG_CONFIG_HOME or HOME to a writable directory\n",
			consequence, console.Escape(err.Error()))
		return
	}
	s.Cert = cert
}

// publisherKey reads the key from the user's configuration directory, creating it on first use.
func publisherKey() (*curve.Cert, error) {
	path, err := publisherKeyPath()
	if err != nil {
		return nil, err
	}
	cert, err := curve.Load(path)
	if disk.MayCreate(path, err) {
		if err := createKey(path); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, err
		}
		cert, err = curve.Load(path)
	}
	if err == nil && !cert.HasSecret() {
		return nil, errors.New(path + " has no secret key")
	}
	return cert, err
}

// createKey writes a new key pair. The error matches fs.ErrExist if another run created the key
// first.
func createKey(path string) error {
	if err := disk.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	cert, err := curve.Generate()
	if err != nil {
		return err
	}
	text, err := cert.AppendSecret(nil)
	if err != nil {
		return err
	}
	defer clear(text)
	return disk.Create(path, 0o600, text)
}
