// Package keyring reads the list of keys that Security.Allow refers to, whenever it changes.
package keyring

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk/filestamp"
)

// File is a file or directory of public keys. It is not safe for concurrent use.
type File struct {
	path  string
	stamp string // filestamp.Of of the list that Reload has returned
}

// At returns the keyring at path, without reading it.
func At(path string) *File { return &File{path: path} }

// Reload implements access.Source.
func (r *File) Reload() (*access.Policy, error) {
	stamp, err := filestamp.Of(r.path)
	if err != nil || stamp == r.stamp {
		return nil, err
	}
	list, err := curve.LoadKeys(r.path)
	if err != nil {
		return nil, err
	}
	// The stamp is older than the list: a change in between is read the next time.
	r.stamp = stamp
	return access.OfKeyring(list), nil
}
