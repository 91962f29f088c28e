package curve

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
)

// This file has all uses of the operating system: randomness, files, the log, memory and
// the processor.

// secretSuffix is what CZMQ appends to a certificate's name for the file that
// has the secret key.
const secretSuffix = "_secret"

// fastSalsa reports whether x/crypto computes four blocks of Salsa20 on this processor
// in the time of one.
const fastSalsa = runtime.GOARCH == "amd64"

// releaseMemory returns unused memory to the operating system. A process at rest would keep it
// for minutes.
func releaseMemory() { debug.FreeOSMemory() }

// Generate makes a key pair with the randomness of the operating system.
func Generate() (*Cert, error) { return New(rand.Reader) }

// Load reads a certificate file: path with _secret appended if there is such a
// file, and path itself otherwise, as CZMQ does. The error matches ErrCert if the
// content is no certificate or if other users may read a secret key, and
// fs.ErrNotExist if there is no file.
func Load(path string) (*Cert, error) {
	c, err := loadFile(path + secretSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return loadFile(path)
	}
	return c, err
}

func loadFile(path string) (*Cert, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("curve: %w", err)
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%w: %s is not a file", ErrCert, path)
	}
	text, err := textfile.Bytes(path, maxCert, textfile.Anyone)
	if err != nil {
		return nil, errtext.New("curve: "+err.Error(), ErrCert, err)
	}
	defer clear(text)
	c, err := ParseCert(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if !c.HasSecret() {
		return c, nil
	}
	if err := textfile.Check(path, info, textfile.OwnerReads); err != nil {
		return nil, errtext.New("curve: secret key: "+err.Error(), ErrCert, err)
	}
	return c, nil
}

// Save writes the certificate as CZMQ does: the public half to path, and all of
// it to path with _secret appended, which only the owner may read. It replaces
// nothing: if one of the files is there the error matches fs.ErrExist, and
// neither is written.
func (c *Cert) Save(path string) error {
	secret, err := c.AppendSecret(nil)
	if err != nil {
		return err
	}
	defer clear(secret)
	if err := writeNew(path+secretSuffix, secret, 0o600); err != nil {
		return err
	}
	if err := writeNew(path, c.AppendPublic(nil), 0o644); err != nil {
		return errors.Join(err, os.Remove(path+secretSuffix))
	}
	return nil
}

// SavePublic writes the public half to path, replacing nothing, as Save.
func (c *Cert) SavePublic(path string) error { return writeNew(path, c.AppendPublic(nil), 0o644) }

// writeNew writes a file that must not be there yet, or leaves none behind.
func writeNew(path string, text []byte, mode fs.FileMode) error {
	if err := savefile.Create(path, mode, text); err != nil {
		return fmt.Errorf("curve: %w", err)
	}
	return nil
}

// LogValue returns the public key, so that a certificate can be logged.
func (c *Cert) LogValue() slog.Value { return slog.StringValue(c.String()) }

// LoadKeys reads the public keys of a file, see ParseKeys, or of all files in a
// folder for which IsKeyFile is true. It does not look into folders in that folder.
// A key without a name has that of its file. The error matches ErrKey or ErrCert and
// names the file if one of them is no list, or if everybody may write to it or to the
// folder.
func LoadKeys(path string) ([]Listed, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("curve: %w", err)
	}
	if !info.IsDir() {
		return loadKeys(path)
	}
	if err := textfile.Check(path, info, textfile.GroupWrites); err != nil {
		return nil, errtext.New("curve: "+err.Error(), ErrKey, err)
	}
	files, err := os.ReadDir(path)
	if err != nil {
		return nil, fmt.Errorf("curve: %w", err)
	}
	var all []Listed
	for _, f := range files {
		if f.IsDir() || !IsKeyFile(f.Name()) {
			continue
		}
		list, err := loadKeys(filepath.Join(path, f.Name()))
		if err != nil {
			return nil, err
		}
		for _, l := range list {
			if l.Name == "" {
				l.Name = f.Name()
			}
			all = append(all, l)
		}
	}
	return all, nil
}

// IsKeyFile reports whether LoadKeys reads a file of this name in a folder of keys. It
// leaves out hidden files, secret keys, and what editors and systems put there: a
// backup such as team~ still has the keys that were taken out of team.
func IsKeyFile(name string) bool {
	return !textfile.IsLeftover(name) && !strings.HasSuffix(name, secretSuffix)
}

// maxKeys bounds the text of a list of keys in bytes.
const maxKeys = 8 << 20

func loadKeys(path string) ([]Listed, error) {
	text, err := textfile.Bytes(path, maxKeys, textfile.GroupWrites)
	if errors.Is(err, textfile.ErrMode) || errors.Is(err, textfile.ErrSize) {
		return nil, errtext.New("curve: "+err.Error(), ErrKey, err)
	}
	if err != nil {
		return nil, fmt.Errorf("curve: %w", err)
	}
	list, err := ParseKeys(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return list, nil
}

// LogValue returns a fixed text, which does not show the secret.
func (m *MeshSecret) LogValue() slog.Value { return slog.StringValue(m.String()) }
