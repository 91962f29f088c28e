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
	// MaxEntries limits the number of files, directories and links in a tree.
	MaxEntries = 250_000
	// MaxBytes limits the total size of the files in a tree.
	MaxBytes int64 = 16 << 30
	// maxPacked limits a compressed manifest, which must fit in one request.
	maxPacked = 16 << 20
	// maxUnpacked limits a decompressed manifest.
	maxUnpacked = 64 << 20
	// maxPath limits the bytes of a path or a link target.
	maxPath = 4096
	// blockSize is the assumed allocation unit of a disk.
	blockSize = 4 << 10
)

// A kind is the type of an entry. Its value is the entry's first byte in a manifest.
type kind byte

const (
	kindDir        kind = 'd'
	kindFile       kind = 'f'
	kindExecutable kind = 'x' // a file with the executable bit
	kindLink       kind = 'l'
)

// An entry is a directory, a file or a symbolic link.
type entry struct {
	kind   kind
	path   string // slash-separated, relative to the root of the tree
	size   int64
	sum    [sha256.Size]byte
	target string // where a link points

	modified int64 // a file's modification time, in Unix nanoseconds; known only to the sender
}

func (e *entry) isFile() bool { return e.kind == kindFile || e.kind == kindExecutable }

// A Manifest lists the entries of a tree. Each directory precedes its contents.
type Manifest struct {
	entries []entry
	index   map[string]int // position of each path in entries
}

// DiskUsage estimates the disk space for a file of the given size. Even an empty file counts as one
// block, so that a quota also limits the number of files.
func DiskUsage(size int64) int64 { return max(blockSize, (size+blockSize-1)/blockSize*blockSize) }

// DiskUsage estimates the disk space for the whole tree.
func (m *Manifest) DiskUsage() (total int64) {
	for i := range m.entries {
		total += DiskUsage(m.entries[i].size)
	}
	return total
}

// pack encodes and compresses the manifest.
func (m *Manifest) pack() ([]byte, error) {
	var plain []byte
	for i := range m.entries {
		e := &m.entries[i]
		plain = fmt.Appendf(plain, "%c%s\x00", e.kind, e.path)
		switch {
		case e.isFile():
			plain = binary.AppendUvarint(plain, uint64(e.size))
			plain = append(plain, e.sum[:]...)
		case e.kind == kindLink:
			plain = fmt.Appendf(plain, "%s\x00", e.target)
		}
	}
	var packed bytes.Buffer
	w := newCompressor(&packed)
	_, err := w.Write(plain)
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, err
	}
	if len(plain) > maxUnpacked || packed.Len() > maxPacked {
		return nil, errors.New("the directory's file list is too long: " + tooLargeAdvice)
	}
	return packed.Bytes(), nil
}

func newCompressor(w io.Writer) *flate.Writer {
	compressor, _ := flate.NewWriter(w, flate.BestSpeed) // This fails only for an invalid level.
	return compressor
}

// Unpack decodes a manifest from another node. It rejects one that exceeds the limits, or in which a
// path or link could escape the tree.
func Unpack(packed []byte) (*Manifest, error) {
	plain := &io.LimitedReader{R: flate.NewReader(bytes.NewReader(packed)), N: maxUnpacked + 1}
	r := bufio.NewReaderSize(plain, maxPath+1)
	m := &Manifest{index: map[string]int{}}
	var total int64
	for {
		first, err := r.ReadByte()
		switch {
		case plain.N == 0 || len(m.entries) > MaxEntries || total > MaxBytes:
			return nil, errors.New("the directory is too large")
		case errors.Is(err, io.EOF):
			return m, nil
		}
		e := entry{kind: kind(first)}
		if err == nil {
			err = e.read(r)
		}
		if err != nil {
			return nil, fmt.Errorf("malformed file list: %w", err)
		}
		if err := m.check(&e); err != nil {
			return nil, fmt.Errorf("%.200q: %w", e.path, err)
		}
		total += e.size
		m.index[e.path] = len(m.entries)
		m.entries = append(m.entries, e)
	}
}

// read decodes the fields that follow the kind of an entry.
func (e *entry) read(r *bufio.Reader) (err error) {
	e.path, err = readText(r)
	if err != nil {
		return err
	}
	switch e.kind {
	case kindDir:
		return nil
	case kindLink:
		e.target, err = readText(r)
		return err
	case kindFile, kindExecutable:
		size, err := binary.ReadUvarint(r)
		if err != nil {
			return err
		}
		e.size = int64(min(size, uint64(MaxBytes)+1)) // Clamped so that the total cannot overflow.
		_, err = io.ReadFull(r, e.sum[:])
		return err
	}
	return fmt.Errorf("unknown kind %q", e.kind)
}

// readText reads up to a NUL. The size of r's buffer limits the text.
func readText(r *bufio.Reader) (string, error) {
	text, err := r.ReadSlice(0)
	if errors.Is(err, bufio.ErrBufferFull) {
		return "", fmt.Errorf("a path exceeds %d bytes", maxPath)
	}
	return strings.TrimSuffix(string(text), "\x00"), err
}

// check returns an error unless e is valid as the next entry. Requiring the parent to be a listed
// directory ensures that no path passes through a link.
func (m *Manifest) check(e *entry) error {
	parent, hasParent := m.index[path.Dir(e.path)]
	_, isDuplicate := m.index[e.path]
	isNested := strings.Contains(e.path, "/")
	parentIsDir := hasParent && m.entries[parent].kind == kindDir
	switch {
	case !IsValidPath(e.path):
		return errors.New("the name is not allowed on this host")
	case isDuplicate:
		return errors.New("the name is listed twice")
	case isNested && !parentIsDir:
		return errors.New("its parent directory is not listed")
	case e.kind == kindLink && !staysInside(e.path, e.target):
		return errors.New("the link points outside the tree")
	}
	return nil
}

// IsValidPath reports whether a slash-separated path from a peer is clean, and stays inside its
// starting directory on this host.
func IsValidPath(name string) bool {
	return len(name) <= maxPath && name != "." && path.Clean(name) == name && isLocal(name)
}

// isLocal reports whether a slash-separated path stays inside its starting directory, and has the same
// elements on this system. On Windows, a backslash would add one.
func isLocal(name string) bool {
	return filepath.IsLocal(name) && filepath.ToSlash(name) == name
}

// staysInside reports whether the link at name is certain to resolve inside the tree. ".." is allowed
// only at the start of the target: after an element that is itself a link, it could lead anywhere.
func staysInside(name, target string) bool {
	parts := strings.Split(target, "/")
	depth := strings.Count(name, "/")
	for len(parts) > 0 && isDots(parts[0]) {
		if parts[0] == ".." {
			depth--
		}
		parts = parts[1:]
	}
	if depth < 0 || slices.Contains(parts, "..") {
		return false
	}
	return len(parts) == 0 || isLocal(strings.Join(parts, "/"))
}

func isDots(element string) bool {
	return element == "." || element == ".."
}
