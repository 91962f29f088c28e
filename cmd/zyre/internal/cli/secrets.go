package cli

import (
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/app/secrets"
)

// Secrets returns the keys, passphrases and roster directories that the flags specify or imply.
func (f *MeshFlags) Secrets() secrets.Set {
	return secrets.InUse(append(f.security.secretPaths(), f.swim.key)...)
}

// secretPaths returns where the command may find its secrets. Some of the paths may not exist.
func (f *SecurityFlags) secretPaths() []string {
	paths := []string{f.secret, f.roster, DefaultRoster()}
	if f.cert != "" {
		paths = append(paths, secretKeyFile(f.cert))
	}
	if path, err := publisherKeyPath(); err == nil {
		paths = append(paths, path)
	}
	return paths
}

// secretKeyFile returns the file from which curve.Load reads the secret key of a certificate.
func secretKeyFile(cert string) string {
	if _, err := os.Stat(cert + "_secret"); err == nil {
		return cert + "_secret"
	}
	return cert
}

func publisherKeyPath() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "zyre", "publish.key"), err
}
