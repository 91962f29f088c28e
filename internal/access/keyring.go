package access

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/disk"
)

// KeyringFile is a file or directory of public keys. It is not safe for concurrent use.
type KeyringFile struct {
	path  string
	stamp string // disk.ChangeStamp of the list that Reload has returned
}

// KeyringAt returns the keyring at path, without reading it.
func KeyringAt(path string) *KeyringFile { return &KeyringFile{path: path} }

// Reload implements Source.
func (r *KeyringFile) Reload() (*Policy, error) {
	stamp, err := disk.ChangeStamp(r.path)
	if err != nil || stamp == r.stamp {
		return nil, err
	}
	list, err := curve.LoadKeys(r.path)
	if err != nil {
		return nil, err
	}
	// The stamp is older than the list: a change in between is read the next time.
	r.stamp = stamp
	return OfKeyring(list), nil
}
