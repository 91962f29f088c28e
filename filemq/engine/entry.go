package engine

import (
	"encoding/hex"
	"fmt"
	"time"
)

// SHA1 is the digest with which a client lists the files that it already has (its "cache" in RFC
// 35). It detects changes, but does not protect against forgery.
type SHA1 [20]byte

// String returns 40 upper-case hex digits, as in a cache.
func (d SHA1) String() string { return fmt.Sprintf("%X", d[:]) }

// IsZero reports whether the digest is not known.
func (d SHA1) IsZero() bool { return d == SHA1{} }

// SHA256 is the digest that verifies a file.
type SHA256 [32]byte

// String returns 64 lower-case hex digits.
//
//go:noinline // saves space
func (d SHA256) String() string { return hex.EncodeToString(d[:]) }

// IsZero reports whether the digest is not known.
func (d SHA256) IsZero() bool { return d == SHA256{} }

// Unknown is the Size of a file if the server did not send it.
const Unknown = -1

// MaxSize is the maximum file size, in bytes. A float64 represents it exactly, which JSON parsers
// in other languages require.
const MaxSize = 1 << 53

// Entry describes a file at one moment, or its deletion.
type Entry struct {
	// Path is the name: with a leading slash in messages, and without one in a store. See
	// CheckName.
	Path string
	// Deleted means that the file was deleted. ModTime is then when the deletion was detected, and
	// the size and digests are zero.
	Deleted bool
	// Size is the size in bytes.
	Size int64
	// ModTime is when the content last changed; zero if unknown.
	ModTime time.Time
	// SHA1 and SHA256 are the digests of the content; zero if unknown. C servers send
	// neither.
	SHA1   SHA1
	SHA256 SHA256
	// Modes contains the permission bits in octal, after those of the file's innermost directories, as
	// in "700/644". With a trailing slash, the entry is an empty directory. It is empty if unknown.
	// For the zyre program only, each mode may be followed by a colon and the ID of its group.
	Modes string
}

// SameContent reports whether both entries are known to have the same content.
func (e *Entry) SameContent(f *Entry) bool {
	return !e.Deleted && !f.Deleted && e.Size == f.Size && !e.SHA256.IsZero() && e.SHA256 == f.SHA256
}

// String formats the entry for scripts and traces.
func (e *Entry) String() string {
	switch {
	case e.Deleted:
		return e.Path + " deleted"
	case e.Size == Unknown:
		return e.Path + " of unknown size"
	}
	return fmt.Sprintf("%s %d bytes %.8s", e.Path, e.Size, e.SHA256)
}
