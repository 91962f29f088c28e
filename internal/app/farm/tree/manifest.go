// Package tree copies a folder of source files exactly, and moves only the files that differ.
//
// The sender takes a [Snapshot] and sends its manifest. The receiver makes its folder match that
// [Manifest] as far as it can, and asks for the files that it still lacks.
package tree

import (
	"bufio"
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// MaxEntries bounds the files, folders and links of a tree.
	MaxEntries = 250_000
	// MaxBytes bounds the sum of the files of a tree.
	MaxBytes int64 = 16 << 30
	// maxPacked bounds a manifest as it travels. It is the limit of a request.
	maxPacked = 16 << 20
	// maxUnpacked bounds a manifest in memory.
	maxUnpacked = 64 << 20
	// block is the room that the smallest file takes on a disk.
	block = 4 << 10
)

// A kind is the type of an entry, as its first byte in a manifest.
type kind byte

const (
	folder  kind = 'd'
	file    kind = 'f'
	program kind = 'x' // a file with the executable bit
	link    kind = 'l'
)

// An entry is a folder, a file or a symbolic link.
type entry struct {
	kind   kind
	path   string // with slashes, from the top of the tree
	size   int64
	sum    [sha256.Size]byte
	target string // of a link
}

func (e *entry) isFile() bool { return e.kind == file || e.kind == program }

// A Manifest lists a tree. Each folder comes before its content.
type Manifest struct {
	entries []entry
	index   map[string]int // of each path in entries
}

// Room returns the bytes that a file of some size takes on a disk.
func Room(size int64) int64 { return max(block, (size+block-1)/block*block) }

// Room returns the bytes that the tree takes on a disk.
func (m *Manifest) Room() (room int64) {
	for i := range m.entries {
		room += Room(m.entries[i].size)
	}
	return room
}

// pack returns the manifest as it travels.
func (m *Manifest) pack() ([]byte, error) {
	var plain []byte
	for i := range m.entries {
		e := &m.entries[i]
		plain = fmt.Appendf(plain, "%c%s\x00", e.kind, e.path)
		switch {
		case e.isFile():
			plain = binary.AppendUvarint(plain, uint64(e.size))
			plain = append(plain, e.sum[:]...)
		case e.kind == link:
			plain = fmt.Appendf(plain, "%s\x00", e.target)
		}
	}
	var packed bytes.Buffer
	w := newPacker(&packed)
	_, err := w.Write(plain)
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, err
	}
	if len(plain) > maxUnpacked || packed.Len() > maxPacked {
		return nil, errors.New("the list of its files is too long: " + sendLess)
	}
	return packed.Bytes(), nil
}

func newPacker(w io.Writer) *flate.Writer {
	packer, _ := flate.NewWriter(w, flate.BestSpeed) // Only a wrong level is an error.
	return packer
}

// Unpack reads a manifest of another node. It refuses one in which a path or link leads out.
func Unpack(packed []byte) (*Manifest, error) {
	plain := &io.LimitedReader{R: flate.NewReader(bytes.NewReader(packed)), N: maxUnpacked + 1}
	r := bufio.NewReader(plain)
	m := &Manifest{index: map[string]int{}}
	var total int64
	for {
		first, err := r.ReadByte()
		switch {
		case plain.N == 0 || len(m.entries) > MaxEntries || total > MaxBytes:
			return nil, errors.New("the tree is too large")
		case errors.Is(err, io.EOF):
			return m, nil
		}
		e := entry{kind: kind(first)}
		if err == nil {
			err = e.read(r)
		}
		if err != nil {
			return nil, fmt.Errorf("the list of files is damaged: %w", err)
		}
		if err := m.check(&e); err != nil {
			return nil, fmt.Errorf("%q: %w", e.path, err)
		}
		total += e.size
		m.index[e.path] = len(m.entries)
		m.entries = append(m.entries, e)
	}
}

// read reads what follows the kind of an entry.
func (e *entry) read(r *bufio.Reader) (err error) {
	if e.path, err = readText(r); err != nil {
		return err
	}
	switch e.kind {
	case folder:
		return nil
	case link:
		e.target, err = readText(r)
		return err
	case file, program:
		size, err := binary.ReadUvarint(r)
		if err != nil {
			return err
		}
		e.size = int64(min(size, uint64(MaxBytes)+1))
		_, err = io.ReadFull(r, e.sum[:])
		return err
	}
	return fmt.Errorf("unknown kind %q", e.kind)
}

func readText(r *bufio.Reader) (string, error) {
	text, err := r.ReadString(0)
	return strings.TrimSuffix(text, "\x00"), err
}

// check returns an error unless e can be the next entry.
func (m *Manifest) check(e *entry) error {
	parent, hasParent := m.index[path.Dir(e.path)]
	_, isTwice := m.index[e.path]
	switch {
	case e.path == "." || path.Clean(e.path) != e.path || !isLocal(e.path):
		return errors.New("this computer does not allow the name")
	case isTwice:
		return errors.New("the name is listed twice")
	case strings.Contains(e.path, "/") && (!hasParent || m.entries[parent].kind != folder):
		return errors.New("its folder is not listed")
	case e.kind == link && !staysInside(e.path, e.target):
		return errors.New("the link leads out of the tree")
	}
	return nil
}

// isLocal reports whether a path with slashes has the same parts on this system, and stays below
// the folder from which it starts.
func isLocal(name string) bool {
	return filepath.IsLocal(name) && filepath.ToSlash(name) == name
}

// staysInside reports whether the link at name cannot lead out of the tree. It may only go up at
// its beginning: after another link, ".." could be any folder.
func staysInside(name, target string) bool {
	parts := strings.Split(target, "/")
	depth := strings.Count(name, "/")
	for len(parts) > 0 && (parts[0] == ".." || parts[0] == ".") {
		if parts[0] == ".." {
			depth--
		}
		parts = parts[1:]
	}
	return depth >= 0 && !slices.Contains(parts, "..") && (len(parts) == 0 || isLocal(strings.Join(parts, "/")))
}
