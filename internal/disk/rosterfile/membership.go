package rosterfile

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/disk/durable"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
)

// allFiles is in deletion order, so that the roster is removed before any key.
var allFiles = []string{rosterFile, ownerFile, addressFile, unconfirmedFile, signingFile, secretFile, certFile, lockFile}

// CheckVacant returns an error unless the directory is missing, empty, or left over from a failed join.
// The error matches fs.ErrExist if the directory belongs to a mesh.
func (f Dir) CheckVacant() error {
	if f == "" {
		return errNoName
	}
	entries, err := os.ReadDir(string(f))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if f.has(rosterFile) || f.has(ownerFile) && f.IsOwner() {
		text := fmt.Sprintf("%s already belongs to a member: choose another directory, or first run: zyre roster leave --roster '%[1]s'", f)
		return errtext.New(text, fs.ErrExist)
	}
	for _, entry := range entries {
		name := entry.Name()
		if !slices.Contains(allFiles, name) && !textfile.IsLeftover(name) && name != "lost+found" {
			return fmt.Errorf("%s contains other files, such as %q: choose a new or empty directory", f, name)
		}
	}
	return nil
}

// Prepare creates a vacant directory with a key pair. If an earlier attempt left a key pair there, it
// returns that one.
func (f Dir) Prepare() (cert *curve.Cert, err error) {
	if err := f.CheckVacant(); err != nil {
		return nil, err
	}
	if err := durable.MkdirAll(string(f), 0o700); err != nil {
		return nil, err
	}
	_ = os.Chmod(string(f), 0o700) // some file systems have no modes; the secret files are checked separately
	err = f.locked(ownerLockTimeout, func() error {
		if cert, err = f.loadCert(); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if cert, err = curve.Generate(); err != nil {
			return err
		}
		os.Remove(f.path(certFile))
		return cert.Save(f.path(certFile))
	})
	return cert, err
}

// Enter stores the first roster in a prepared directory, and pins the roster's owner.
func (f Dir) Enter(r *Roster) error { return f.enter(r, nil) }

// enter is like Enter. The owner passes its signing key.
func (f Dir) enter(r *Roster, signing ed25519.PrivateKey) error {
	return f.locked(ownerLockTimeout, func() error {
		if err := f.CheckVacant(); err != nil {
			return err
		}
		if err := f.remove(ownerFile, unconfirmedFile, signingFile); err != nil {
			return err
		}
		if signing != nil {
			if err := f.writeKey(signingFile, signing.Seed()); err != nil {
				return err
			}
		}
		if err := savefile.Bytes(f.path(rosterFile), 0o600, r.Text); err != nil {
			return err
		}
		if err := f.writeKey(ownerFile, r.Owner); err != nil {
			return errors.Join(err, f.remove(rosterFile))
		}
		return nil
	})
}

// Init creates a new roster. The directory becomes that of its owner, who is also the first
// member.
func (f Dir) Init(name string) error {
	if err := (&Content{}).Add(curve.Key{}, name, nil); err != nil {
		return err
	}
	cert, err := f.Prepare()
	if err != nil {
		return err
	}
	owner, signing, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	c := &Content{Owner: owner, Serial: 1}
	if err := c.Add(cert.PublicKey(), name, nil); err != nil {
		return err
	}
	r, err := c.Sign(signing)
	if err != nil {
		return err
	}
	return f.enter(r, signing)
}

// Leave deletes a member's files, and the directory if it is then empty.
func (f Dir) Leave() error {
	if f == "" || !f.IsMember() {
		_, err := f.Load()
		return err
	}
	// The lock can't be removed while it is open on Windows.
	last := len(allFiles) - 1
	if err := f.locked(ownerLockTimeout, func() error { return f.remove(allFiles[:last]...) }); err != nil {
		return err
	}
	os.Remove(f.path(lockFile))
	if info, err := os.Lstat(string(f)); err == nil && info.IsDir() {
		os.Remove(string(f))
	}
	return nil
}

func (f Dir) remove(files ...string) error {
	for _, file := range files {
		if err := os.Remove(f.path(file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return durable.FlushDir(string(f))
}

// PreparedKey returns the key that an earlier Prepare generated, or the zero key.
func (f Dir) PreparedKey() curve.Key {
	cert, err := f.loadCert()
	if err != nil {
		return curve.Key{}
	}
	return cert.PublicKey()
}
