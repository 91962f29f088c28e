package rosterfile

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// serialEntry is the metadata entry of SaveSerial.
const serialEntry = "serial"

// allFiles is in deletion order, so that the roster is removed before any key.
var allFiles = []string{formats.Roster, formats.Roster + disk.AsideSuffix, formats.Roster + disk.AsideSuffix + "-latest",
	formats.RosterOwner, formats.RosterAddresses, formats.RosterInvitations, formats.RosterUnconfirmed, formats.RosterSigningKey, formats.RosterSecret, formats.RosterCert, lockFile}

// CheckVacant returns an error unless the directory is missing, empty, or left over from a failed join.
// The error matches fs.ErrExist if the directory belongs to a mesh.
func (d Dir) CheckVacant() error {
	if d == "" {
		return errNoName
	}
	entries, err := os.ReadDir(string(d))
	err = disk.Explain(string(d), err)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	hasRoster := d.has(formats.Roster)
	isOwnerWithoutRoster := !hasRoster && d.has(formats.RosterOwner) && d.IsOwner()
	if hasRoster || isOwnerWithoutRoster {
		text := fmt.Sprintf("%s already belongs to a member: choose another directory, or first run: zyre roster leave --roster '%[1]s'", d)
		return errtext.New(text, fs.ErrExist)
	}
	for _, entry := range entries {
		name := entry.Name()
		if !slices.Contains(allFiles, name) && !textfile.IsLeftover(name) && name != "lost+found" {
			return fmt.Errorf("%s contains other files, such as %q: choose a new or empty directory", d, name)
		}
	}
	return nil
}

// Prepare creates a vacant directory with a key pair. If an earlier attempt left a key pair there, it
// returns that one.
func (d Dir) Prepare() (*curve.Cert, error) {
	fresh, err := curve.Generate()
	if err != nil {
		return nil, err
	}
	return d.PrepareWith(fresh)
}

// PrepareWith is like Prepare, but saves fresh instead of generating a key pair.
func (d Dir) PrepareWith(fresh *curve.Cert) (cert *curve.Cert, err error) {
	if err := d.CheckVacant(); err != nil {
		return nil, err
	}
	if err := disk.MkdirAll(string(d), 0o700); err != nil {
		return nil, err
	}
	_ = disk.OS.Chmod(string(d), 0o700) // some file systems have no modes; the secret files are checked separately
	err = d.locked(ownerLockTimeout, func() error {
		if cert, err = d.loadCert(); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		cert = fresh
		return d.saveCert(cert)
	})
	return cert, err
}

// saveCert is like cert.Save, but gives the files to the owner of the directory, like all its others.
func (d Dir) saveCert(cert *curve.Cert) error {
	secret, err := cert.AppendSecret(nil)
	if err != nil {
		return err
	}
	defer clear(secret)
	if err := disk.SaveBytes(d.path(formats.RosterCert), 0o644, cert.AppendPublic(nil)); err != nil {
		return err
	}
	return disk.Create(d.path(formats.RosterSecret), 0o600, secret)
}

// SaveSerial records the serial with which cert has joined. A name does not show where its prefix ends.
// The serial is metadata of the public certificate.
func (d Dir) SaveSerial(cert *curve.Cert, serial string) error {
	cert, err := cert.WithMetadata(serialEntry, serial)
	if err != nil {
		return err
	}
	return d.locked(ownerLockTimeout, func() error { return disk.SaveBytes(d.path(formats.RosterCert), 0o644, cert.AppendPublic(nil)) })
}

// Serial returns the argument of SaveSerial, or "" if it is unknown.
func (d Dir) Serial() string {
	text, _ := textfile.Bytes(d.path(formats.RosterCert), maxKeyFile, textfile.Anyone) // a member works without this file
	cert, err := curve.ParseCert(text)
	if err != nil {
		return ""
	}
	return cert.Metadata(serialEntry)
}

// Enter stores the first roster in a prepared directory, and pins the roster's owner.
func (d Dir) Enter(r *Roster) error { return d.enter(r, nil) }

// enter is like Enter. The owner passes its signing key.
func (d Dir) enter(r *Roster, signing ed25519.PrivateKey) error {
	return d.locked(ownerLockTimeout, func() error {
		if err := d.CheckVacant(); err != nil {
			return err
		}
		if err := d.remove(formats.RosterOwner, formats.RosterInvitations, formats.RosterUnconfirmed, formats.RosterSigningKey); err != nil {
			return err
		}
		if signing != nil {
			if err := d.writeKey(formats.RosterSigningKey, signing.Seed()); err != nil {
				return err
			}
		}
		if err := d.write(r); err != nil {
			return err
		}
		if err := d.writeKey(formats.RosterOwner, r.Owner); err != nil {
			return errors.Join(err, d.remove(formats.Roster))
		}
		return nil
	})
}

// FinishEnter completes an Enter that a power cut interrupted after it had stored r.
func (d Dir) FinishEnter(r *Roster) error {
	if d.has(formats.RosterOwner) {
		return disk.FlushName(d.path(formats.RosterOwner)) // the program may have been killed before it flushed
	}
	return d.locked(ownerLockTimeout, func() error { return d.writeKey(formats.RosterOwner, r.Owner) })
}

// Init creates a new roster. The directory becomes that of its owner, who is also the first
// member.
func (d Dir) Init(name string) error {
	if err := (&Content{}).Add(curve.Key{}, name, nil); err != nil {
		return err
	}
	cert, err := d.Prepare()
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
	return d.enter(r, signing)
}

// Leave deletes a member's files, and the directory if it is then empty.
func (d Dir) Leave() error {
	if d == "" || !d.IsMember() {
		_, err := d.Load()
		return err
	}
	// The lock can't be removed while it is open on Windows.
	last := len(allFiles) - 1
	if err := d.locked(ownerLockTimeout, func() error { return d.remove(allFiles[:last]...) }); err != nil {
		return err
	}
	_ = disk.OS.Remove(d.path(lockFile)) // It does no harm if it remains.
	if info, err := os.Lstat(string(d)); err == nil && info.IsDir() {
		_ = disk.OS.Remove(string(d)) // It does no harm if it remains.
	}
	return nil
}

func (d Dir) remove(files ...string) error {
	for _, file := range files {
		if err := disk.OS.Remove(d.path(file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return disk.FlushDir(string(d))
}

// PreparedKey returns the key that an earlier Prepare generated, or the zero key.
func (d Dir) PreparedKey() curve.Key {
	cert, err := d.loadCert()
	if err != nil {
		return curve.Key{}
	}
	return cert.PublicKey()
}
