package rosterfile

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/disk/filelock"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
)

var errNoName = errors.New("the folder of the roster has no name: give its path, such as zyre/roster in the user's configuration")

// The files of a folder.
const (
	rosterFile      = "roster"
	ownerFile       = "owner"      // the public key of the owner that this member trusts
	certFile        = "key"        // the member's CURVE certificate
	secretFile      = "key_secret" // the same with the secret key
	lockFile        = "roster.lock"
	signingFile     = "signing.key" // only the owner has it
	unconfirmedFile = "unconfirmed" // the owner's list of keys that have not confirmed an invitation
)

const (
	// ownerPatience is how long a change waits for another program that writes to the folder.
	ownerPatience = 30 * time.Second
	// nodePatience is the same for a node, which tries again later.
	nodePatience = 500 * time.Millisecond
	lockPoll     = 5 * time.Millisecond
	// maxFile bounds the file of a roster, which an editor may have saved in UTF-16.
	maxFile = 2*MaxSize + MaxSize/4
	// maxKeyFile bounds the files that have one key.
	maxKeyFile = 4 << 10
)

// remedy repairs a damaged roster.
const remedy = `copy the file "roster" from the folder of another member`

// Folder is the path of a member's folder. Several programs may use it at once.
type Folder string

func (f Folder) path(file string) string { return filepath.Join(string(f), file) }

// has reports whether a file is there, or may be.
func (f Folder) has(file string) bool {
	_, err := os.Lstat(f.path(file))
	return err == nil || errors.Is(err, fs.ErrPermission)
}

// IsMember reports whether the folder belongs to a mesh, even if it is damaged.
func (f Folder) IsMember() bool { return f.has(rosterFile) || f.has(ownerFile) }

// IsOwner reports whether the folder has a signing key.
func (f Folder) IsOwner() bool { return f.has(signingFile) }

// Stat describes the file of the roster.
func (f Folder) Stat() (fs.FileInfo, error) { return os.Stat(f.path(rosterFile)) }

// Load returns the roster of the folder. The error matches fs.ErrNotExist if there is none.
func (f Folder) Load() (*Roster, error) {
	if f == "" {
		return nil, errNoName
	}
	if !f.IsMember() {
		text := fmt.Sprintf("%s has no roster: found a mesh with zyre roster init, or join one with zyre roster join", f)
		return nil, errtext.New(text, fs.ErrNotExist)
	}
	data, err := textfile.Bytes(f.path(rosterFile), maxFile, textfile.Anyone)
	if errors.Is(err, fs.ErrPermission) {
		return nil, err
	}
	if errors.Is(err, textfile.ErrSize) {
		return nil, fmt.Errorf("%s is larger than a roster may be; %s", f.path(rosterFile), remedy)
	}
	if err != nil {
		return nil, fmt.Errorf("%w; %s", err, remedy)
	}
	r, err := Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; %s", f.path(rosterFile), err, remedy)
	}
	owner, err := f.readKey(ownerFile, textfile.GroupWrites)
	switch {
	case errors.Is(err, fs.ErrNotExist): // the program that made the folder was killed before its last step
	case err != nil:
		return nil, err
	case !r.Owner.Equal(ed25519.PublicKey(owner)):
		return nil, fmt.Errorf("%s has another owner than the mesh of this folder; %s", f.path(rosterFile), remedy)
	}
	return r, nil
}

// Open returns the roster and the key pair of a member.
func (f Folder) Open() (*Roster, *curve.Cert, error) {
	r, err := f.Load()
	if err != nil {
		return nil, nil, err
	}
	cert, err := f.loadCert()
	if errors.Is(err, textfile.ErrMode) || errors.Is(err, fs.ErrPermission) {
		return nil, nil, err
	}
	if err != nil {
		return nil, nil, fmt.Errorf("the key of this member is lost: %s; restore it, or run zyre roster leave and join again", err.Error())
	}
	if _, listed := r.Policy.Member(cert.PublicKey()); !listed {
		return nil, nil, fmt.Errorf("the roster in %s does not list this device: if it is too old, %s; "+
			"if the device was removed, run zyre roster leave", f, remedy)
	}
	return r, cert, nil
}

func (f Folder) loadCert() (*curve.Cert, error) {
	cert, err := curve.Load(f.path(secretFile))
	if err == nil && !cert.HasSecret() {
		return nil, fmt.Errorf("%s has no secret key", f.path(secretFile))
	}
	return cert, err
}

// readKey reads a file with 32 bytes in hex.
func (f Folder) readKey(file string, access textfile.Access) ([]byte, error) {
	text, err := textfile.Read(f.path(file), maxKeyFile, access)
	if err != nil {
		return nil, err
	}
	key, err := parseHex(text, ed25519.SeedSize)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; restore it from a backup", f.path(file), err)
	}
	return key, nil
}

func (f Folder) writeKey(file string, key []byte) error {
	return savefile.Bytes(f.path(file), 0o600, fmt.Appendf(nil, "%x\n", key))
}

// locked calls work while no other program writes to the folder.
func (f Folder) locked(patience time.Duration, work func() error) error {
	for end := time.Now().Add(patience); ; time.Sleep(lockPoll) {
		lock, err := filelock.Beside(f.path(rosterFile))
		if err == nil {
			defer lock.Close()
			return work()
		}
		if !errors.Is(err, filelock.ErrInUse) || time.Now().After(end) {
			return err
		}
	}
}

// Save stores r, unless the folder has it or a newer roster. It replaces a damaged file.
func (f Folder) Save(r *Roster) error {
	if !f.IsMember() {
		return fmt.Errorf("%s has left the mesh", f)
	}
	return f.locked(nodePatience, func() error {
		stored, err := f.Load()
		if err == nil && r.Owner.Equal(stored.Owner) && !r.Supersedes(stored) {
			return nil
		}
		owner, _ := f.readKey(ownerFile, textfile.GroupWrites) // without it, the stored roster tells
		if err == nil {
			owner = stored.Owner
		}
		if !r.Owner.Equal(ed25519.PublicKey(owner)) {
			return fmt.Errorf("%s no longer belongs to this mesh", f)
		}
		return savefile.Bytes(f.path(rosterFile), 0o600, r.Text)
	})
}
