// Package jsonfile reads and writes files that contain one JSON object, such as settings, by the rules of
// package disk.
package jsonfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// Read returns the content of a file in dir. It returns the zero value after an error, and if dir is empty or
// the file does not exist. If the content does not fit T, or isValid is not nil and rejects it, Read keeps a
// copy, and the error matches [disk.ErrDamaged]. version is the highest that the field "version" may have, or 0
// if the format has none.
func Read[T any](dir, name string, version int, isValid func(T) bool) (none T, _ error) {
	text, err := read(dir, name, version)
	if text == nil {
		return none, err
	}
	var content T
	if json.Unmarshal(text, &content) != nil || (isValid != nil && !isValid(content)) {
		return none, disk.Damaged(filepath.Join(dir, name))
	}
	return content, nil
}

// Write creates or replaces a file in dir that only the user can read. It refuses to replace one that is
// unreadable or newer than version, and does nothing if dir is empty.
func Write(dir, name string, version int, content any) error {
	if _, err := read(dir, name, version); err != nil || dir == "" {
		return err
	}
	text, err := json.Marshal(content)
	if err := errors.Join(err, disk.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	return disk.SaveBytes(filepath.Join(dir, name), 0o600, append(text, '\n'))
}

// read returns nil unless there is a file that this release may use.
func read(dir, name string, version int) ([]byte, error) {
	if dir == "" {
		return nil, nil
	}
	path := filepath.Join(dir, name)
	text, err := disk.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	text = bytes.TrimPrefix(text, []byte("\ufeff")) // some editors write a byte-order mark
	var head struct{ Version int }
	if version > 0 && json.Unmarshal(text, &head) == nil && head.Version > version {
		return nil, disk.Newer(path, head.Version, version)
	}
	return text, nil
}
