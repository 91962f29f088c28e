package rosterfile

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

var errNoName = errors.New("the roster directory is not set: specify its path, such as zyre/roster in the user's configuration directory")

const lockFile = formats.Roster + ".lock"

const (
	// ownerLockTimeout is how long a change waits for another program that is writing to the directory.
	ownerLockTimeout = 30 * time.Second
	// nodeLockTimeout is the shorter timeout for a node, which retries later.
	nodeLockTimeout = 500 * time.Millisecond
	// maxFile limits the size of the roster file, allowing for an editor that saved it as UTF-16.
	maxFile = 2*MaxSize + MaxSize/4
	// maxKeyFile limits the size of a file that contains one key.
	maxKeyFile = 4 << 10
)

// repairAdvice tells the user how to repair a damaged roster.
const repairAdvice = `copy the file "roster" from another member's directory`

// Dir is the path of a member's directory. Several programs may use it concurrently.
type Dir string

func (d Dir) path(file string) string { return filepath.Join(string(d), file) }

// has reports whether a file exists, or might exist but is inaccessible.
func (d Dir) has(file string) bool {
	_, err := os.Lstat(d.path(file))
	return err == nil || errors.Is(err, fs.ErrPermission) || errors.Is(disk.Explain(string(d), err), disk.ErrDanglingLink)
}

// mayBeIntact reports whether an error from loading a file says nothing about its content. Such a file must
// not be replaced, and the user must not be told to replace it.
func mayBeIntact(err error) bool {
	isUnreadable := errors.As(err, new(*fs.PathError)) && !errors.Is(err, fs.ErrNotExist)
	return isUnreadable || errors.Is(err, disk.ErrDanglingLink) || errors.Is(err, disk.ErrNewer) || errors.Is(err, textfile.ErrMode)
}

// withAdvice adds advice on how to repair a file to an error, unless the file may be intact.
func withAdvice(err error, advice string) error {
	if mayBeIntact(err) {
		return err
	}
	return fmt.Errorf("%w; %s", err, advice)
}

// IsMember reports whether the directory belongs to a mesh, even if it is damaged.
func (d Dir) IsMember() bool { return d.has(formats.Roster) || d.has(formats.RosterOwner) }

// IsOwner reports whether the directory contains a signing key.
func (d Dir) IsOwner() bool { return d.has(formats.RosterSigningKey) }

// SecretFiles returns the paths at which the directory may contain secret keys.
func (d Dir) SecretFiles() []string {
	return []string{d.path(formats.RosterSecret), d.path(formats.RosterSigningKey)}
}

// Stat returns the FileInfo of the roster file.
func (d Dir) Stat() (fs.FileInfo, error) { return os.Stat(d.path(formats.Roster)) }

// latest is the roster that this process has last loaded or stored. A file with the same text need not be parsed and
// verified again, which costs far more than reading it.
var latest atomic.Pointer[Roster]

// Load returns the stored roster. The error matches fs.ErrNotExist if there is none.
func (d Dir) Load() (*Roster, error) {
	if d == "" {
		return nil, errNoName
	}
	if !d.IsMember() {
		text := fmt.Sprintf("%s has no roster: create a mesh with zyre roster init, or join one with zyre roster join", d)
		return nil, errtext.New(text, fs.ErrNotExist)
	}
	data, err := textfile.Bytes(d.path(formats.Roster), maxFile, textfile.Anyone)
	if errors.Is(err, textfile.ErrSize) {
		return nil, fmt.Errorf("%s exceeds the maximum size of a roster; %s", d.path(formats.Roster), repairAdvice)
	}
	if err != nil {
		return nil, withAdvice(err, repairAdvice)
	}
	r := latest.Load()
	if r == nil || !bytes.Equal(data, r.Text) {
		r, err = Parse(data)
	}
	if err != nil {
		return nil, withAdvice(fmt.Errorf("%s: %w", d.path(formats.Roster), err), repairAdvice)
	}
	latest.Store(r)
	owner, err := d.readKey(formats.RosterOwner, textfile.GroupWrites)
	switch {
	case errors.Is(err, fs.ErrNotExist): // the program that created the directory was killed before its last step
	case err != nil:
		return nil, err
	case !r.Owner.Equal(ed25519.PublicKey(owner)):
		return nil, fmt.Errorf("%s was signed by a different owner than this directory trusts; %s", d.path(formats.Roster), repairAdvice)
	}
	return r, nil
}

// Open returns the roster and the key pair of a member.
func (d Dir) Open() (*Roster, *curve.Cert, error) {
	r, err := d.Load()
	if err != nil {
		return nil, nil, err
	}
	cert, err := d.loadCert()
	if mayBeIntact(err) {
		return nil, nil, err
	}
	if err != nil {
		return nil, nil, fmt.Errorf("cannot load this member's key: %s; restore it, or run zyre roster leave and join again", err.Error())
	}
	if _, listed := r.Policy.Member(cert.PublicKey()); !listed {
		return nil, nil, fmt.Errorf("the roster in %s does not list this device: if it is too old, %s; "+
			"if the device was removed, run zyre roster leave", d, repairAdvice)
	}
	return r, cert, nil
}

func (d Dir) loadCert() (*curve.Cert, error) {
	cert, err := curve.Load(d.path(formats.RosterSecret))
	if err == nil && !cert.HasSecret() {
		return nil, fmt.Errorf("%s has no secret key", d.path(formats.RosterSecret))
	}
	return cert, err
}

// readKey reads a file that contains 32 hex-encoded bytes.
func (d Dir) readKey(file string, access textfile.Access) ([]byte, error) {
	text, err := textfile.ReadStored(d.path(file), maxKeyFile, access)
	if err != nil {
		return nil, err
	}
	key, err := parseHex(text, ed25519.SeedSize)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; restore it from a backup", d.path(file), err)
	}
	return key, nil
}

func (d Dir) writeKey(file string, key []byte) error {
	return disk.SaveBytes(d.path(file), 0o600, fmt.Appendf(nil, "%x\n", key))
}

// locked calls work with the directory's write lock held.
func (d Dir) locked(timeout time.Duration, work func() error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	lock, err := disk.AwaitLock(ctx, d.path(formats.Roster))
	if err != nil {
		return err
	}
	defer lock.Close()
	return work()
}

// Save stores r, unless the directory already contains it or a newer roster. It replaces a damaged
// file, and keeps a copy of that.
func (d Dir) Save(r *Roster) error {
	if !d.IsMember() {
		return fmt.Errorf("%s has left the mesh", d)
	}
	return d.locked(nodeLockTimeout, func() error {
		stored, err := d.Load()
		if mayBeIntact(err) {
			return err
		}
		if err == nil && r.Owner.Equal(stored.Owner) && !r.Supersedes(stored) {
			return nil
		}
		owner, _ := d.readKey(formats.RosterOwner, textfile.GroupWrites) // only a fallback: a valid stored roster identifies the owner
		if err == nil {
			owner = stored.Owner
		}
		if !r.Owner.Equal(ed25519.PublicKey(owner)) {
			return fmt.Errorf("%s no longer belongs to this mesh", d)
		}
		if err != nil {
			_, _ = disk.CopyAside(disk.OS, d.path(formats.Roster)) // it may be missing, and the repair matters more
		}
		return d.write(r)
	})
}

// write replaces the stored roster. The caller must hold the lock.
func (d Dir) write(r *Roster) error {
	latest.Store(r)
	return disk.SaveBytes(d.path(formats.Roster), 0o600, r.Text)
}
