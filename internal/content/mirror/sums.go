package mirror

import (
	"crypto/sha256"
	"encoding/binary"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// Buckets is the number of parts into which Sums divides a tree.
const Buckets = 256

// Sums summarizes the names, digests and permissions of a tree. Each name belongs to one bucket, so two ends can find
// their differences without listing everything.
//
// A bucket is the sum of one term for each entry, so the difference between two Sums stays the same when both trees get
// the same change. Sums detects accidents, and is not a cryptographic hash.
type Sums [Buckets]uint64

// BucketOf returns the bucket of a name.
func BucketOf(name string) byte { return sha256.Sum256([]byte(name))[0] }

// Add adds an entry. digest is the SHA-256 in hex, or "" for a directory. mode has the permission bits of the source.
func (s *Sums) Add(name, digest string, mode int64) {
	content, _ := strconv.ParseUint(digest[max(0, len(digest)-16):], 16, 64) // It is zero for a directory.
	if treeentry.IsLinkHex(digest) {
		mode = 0
	}
	hash := sha256.Sum256([]byte(name))
	s[hash[0]] += (binary.BigEndian.Uint64(hash[8:]) | 1) * (content + uint64(mode) + 1)
}

// Total returns the sum of all buckets.
func (s *Sums) Total() (total uint64) {
	for _, sum := range s {
		total += sum
	}
	return total
}
