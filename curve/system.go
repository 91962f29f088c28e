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

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/curve/keymemo"
)

// This file contains everything that depends on the host: randomness, files, logging, memory and the CPU
// type.

// secretSuffix is the suffix that CZMQ appends to a certificate's file name for the file with the secret key.
const secretSuffix = "_secret"

// fastSalsa reports whether x/crypto computes four Salsa20 blocks as fast as one on this CPU.
const fastSalsa = runtime.GOARCH == "amd64"

// deriveSlowly calls derive for the key of a passphrase, and then returns its memory to the operating system.
// An idle process would otherwise keep that for minutes. Tests of other packages call it once per passphrase.
func deriveSlowly(passphrase string, derive func() []byte) []byte {
	return keymemo.Derive(passphrase, func() []byte {
		defer debug.FreeOSMemory()
		return derive()
	})
}

// Generate creates a key pair, using the operating system's random source.
func Generate() (*Cert, error) { return New(rand.Reader) }

// Load reads a certificate file. Like CZMQ, it reads path + "_secret" if that exists, and path
// otherwise. The error matches [ErrCert] if the file is not a valid certificate, or if it contains a
// secret key and other users can read it. It matches fs.ErrNotExist if neither file exists.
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
		return nil, fmt.Errorf("curve: %w", disk.Explain(path, err))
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
		return nil, fmt.Errorf("%s: %w; restore the file from a backup", path, err)
	}
	if !c.HasSecret() {
		return c, nil
	}
	if err := textfile.Check(path, info, textfile.OwnerReads); err != nil {
		return nil, errtext.New("curve: secret key: "+err.Error(), ErrCert, err)
	}
	return c, nil
}

// Save writes the certificate to two files, as CZMQ does: the public part to path, and the whole
// certificate to path + "_secret", which only its owner can read. It never overwrites a file: if
// either exists, neither is written, and the error matches fs.ErrExist.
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
		return errors.Join(err, disk.OS.Remove(path+secretSuffix))
	}
	return nil
}

// SavePublic writes the public part of the certificate to path. Like Save, it never overwrites a file.
func (c *Cert) SavePublic(path string) error { return writeNew(path, c.AppendPublic(nil), 0o644) }

// writeNew creates a file that must not exist yet. On error, it leaves no file behind.
func writeNew(path string, text []byte, mode fs.FileMode) error {
	if err := disk.CreateOwn(path, mode, text); err != nil {
		return fmt.Errorf("curve: %w", err)
	}
	return nil
}

// LogValue implements slog.LogValuer. It returns only the public key.
func (c *Cert) LogValue() slog.Value { return slog.StringValue(c.String()) }

// LoadKeys reads public keys, in the format of [ParseKeys], from a file or from each file in a
// directory for which [IsKeyFile] is true. It skips subdirectories. In a directory, a key without a
// name is named after its file. LoadKeys fails if a file is not a key list, or if a file or the
// directory is world-writable. The error then includes the path, and matches [ErrKey] or [ErrCert].
func LoadKeys(path string) ([]Listed, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("curve: %w", disk.Explain(path, err))
	}
	if !info.IsDir() {
		return loadKeys(path)
	}
	if err := textfile.Check(path, info, textfile.GroupWrites); err != nil {
		return nil, errtext.New("curve: "+err.Error(), ErrKey, err)
	}
	files, err := os.ReadDir(path)
	if err != nil {
		return nil, fmt.Errorf("curve: %w", disk.Explain(path, err))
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

// IsKeyFile reports whether LoadKeys reads a file with this name in a key directory. It excludes hidden
// files, secret keys, and files that editors and operating systems leave behind: a backup such as team~
// would still contain the keys that were removed from team.
func IsKeyFile(name string) bool {
	return !textfile.IsLeftover(name) && !strings.HasSuffix(name, secretSuffix)
}

// maxKeys is the maximum size of a key list file, in bytes.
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
		return nil, fmt.Errorf("%s: %w; correct the file, or restore it from a backup", path, err)
	}
	return list, nil
}

// LogValue implements slog.LogValuer. It returns a placeholder that does not reveal the secret.
func (m *MeshSecret) LogValue() slog.Value { return slog.StringValue(m.String()) }
