package access

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// maxKeyringFile is the size of the largest file that curve.LoadKeys reads.
const maxKeyringFile = 8 << 20

// KeyringFile is a file or directory of public keys. It is not safe for concurrent use.
type KeyringFile struct {
	path  string
	stamp string // disk.ChangeStamp of the list that Reload has returned
	list  []curve.Listed
}

// KeyringAt returns the keyring at path, without reading it.
func KeyringAt(path string) *KeyringFile { return &KeyringFile{path: path} }

// Reload implements Source. If keys were removed from a keyring that is invalid, it returns the previous policy
// without them, as well as the error: a typo in one line must not keep a revoked key valid.
func (r *KeyringFile) Reload() (*Policy, error) {
	stamp, err := disk.ChangeStamp(r.path)
	if err != nil || stamp == r.stamp {
		return nil, err
	}
	list, err := curve.LoadKeys(r.path)
	if err != nil {
		return r.dropRemoved(), err
	}
	// The stamp is older than the list: a change in between is read the next time.
	r.stamp = stamp
	r.list = list
	return OfKeyring(list), nil
}

// dropRemoved returns the policy without the keys that the keyring no longer lists, or nil if there are none. A
// keyring that lists no known key counts as damaged, and revokes nothing.
func (r *KeyringFile) dropRemoved() *Policy {
	listed, err := r.intactKeys()
	kept := slices.DeleteFunc(slices.Clone(r.list), func(l curve.Listed) bool { return !listed[l.Key] })
	if err != nil || len(kept) == 0 || len(kept) == len(r.list) {
		return nil
	}
	r.list = kept
	r.stamp = "" // A restored keyring could have the stamp of the last valid one.
	return OfKeyring(kept)
}

// intactKeys returns the keys in the valid files and lines of the keyring.
func (r *KeyringFile) intactKeys() (map[curve.Key]bool, error) {
	files := []string{r.path}
	if entries, err := os.ReadDir(r.path); err == nil {
		files = nil
		for _, entry := range entries {
			if !entry.IsDir() && curve.IsKeyFile(entry.Name()) {
				files = append(files, filepath.Join(r.path, entry.Name()))
			}
		}
	}
	keys := map[curve.Key]bool{}
	add := func(text []byte) (isValid bool) {
		list, err := curve.ParseKeys(text)
		for _, l := range list {
			keys[l.Key] = true
		}
		return err == nil
	}
	for _, file := range files {
		data, err := textfile.Bytes(file, maxKeyringFile, textfile.Anyone)
		if err != nil {
			return nil, err
		}
		if add(data) {
			continue
		}
		if text, err := textfile.DecodeStored(data); err == nil {
			data = []byte(text)
		}
		for line := range bytes.Lines(data) {
			add(line)
		}
	}
	return keys, nil
}
