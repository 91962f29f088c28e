package zyre

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

// maxIDFile limits an ID file in bytes. Every form of an ID fits, with blanks around
// it and in UTF-16 too.
const maxIDFile = 256

// LoadID reads a node ID from a file, so that a node can keep its ID across restarts:
//
//	id, err := zyre.LoadID("/var/lib/app/node.id")
//	…
//	node, err := zyre.Start(ctx, zyre.Config{ID: id})
//
// The file contains an ID in the format of ParseID, in any common text encoding and
// with optional surrounding whitespace. If the file does not exist, LoadID creates it
// with a random ID and mode 0600; processes that do so concurrently get the same ID.
// The directory must exist. LoadID never overwrites a file with other content, and
// returns an error instead.
//
// Nodes that run at the same time must have different IDs. Otherwise their peers see
// one node that keeps changing its address.
func LoadID(file string) (ID, error) {
	id, err := readID(file)
	if !disk.MayCreate(file, err) {
		return id, err
	}
	id = virtual.UUID(virtual.Owner(file))
	if err := disk.Create(file, 0o600, []byte(id.String()+"\n")); err != nil && !errors.Is(err, fs.ErrExist) {
		return ID{}, fmt.Errorf("zyre: cannot create the ID file: %w", err)
	}
	return readID(file) // another process may have created it first
}

// readID reads an ID file. The error matches fs.ErrNotExist if there is none.
func readID(file string) (ID, error) {
	text, err := textfile.ReadStored(file, maxIDFile, textfile.Anyone)
	switch {
	case errors.Is(err, textfile.ErrEncoding) || errors.Is(err, textfile.ErrSize):
		return ID{}, fmt.Errorf("zyre: not an ID file: %w; to generate a new ID instead, remove the file", err)
	case err != nil:
		return ID{}, fmt.Errorf("zyre: cannot read the ID file: %w", err)
	}
	text = strings.TrimSpace(text)
	id, err := ParseID(text)
	switch {
	case text == "":
		return ID{}, fmt.Errorf("zyre: %s is empty: expected a file that contains an ID, or a path that does not exist yet", file)
	case err != nil:
		return ID{}, fmt.Errorf("zyre: not an ID file: %s: %w; to generate a new ID, remove the file", file, err)
	case id.IsZero():
		return ID{}, fmt.Errorf("zyre: %s contains an all-zero ID: remove the file to generate a new ID", file)
	}
	return id, nil
}
