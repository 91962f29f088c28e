package exchange

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/zyremesh/go-zyre/internal/base/naming"
)

// Prefix begins the first frame of every message, and is followed by the message type.
const Prefix = naming.RosterPrefix

// The first frames of the messages. The second frame contains the version or the roster's text, and is
// empty in a Want.
const (
	Have = Prefix + "HAVE"
	Want = Prefix + "WANT"
	Text = Prefix + "TEXT"
)

// Unsaved is the third frame of a Have whose sender could not save that roster.
const Unsaved = "UNSAVED"

// Version identifies a roster of one owner.
type Version struct {
	Serial uint64
	Hash   [sha256.Size]byte
}

// Supersedes reports whether v replaces other.
func (v Version) Supersedes(other Version) bool { return string(v.Frame()) > string(other.Frame()) }

// Frame returns the second frame of a Have.
func (v Version) Frame() []byte {
	frame := make([]byte, 0, 8+sha256.Size)
	return append(binary.BigEndian.AppendUint64(frame, v.Serial), v.Hash[:]...)
}

// ParseVersion is the inverse of Frame. It ignores trailing bytes.
func ParseVersion(frame []byte) (v Version, ok bool) {
	if len(frame) < 8+sha256.Size {
		return Version{}, false
	}
	v.Serial = binary.BigEndian.Uint64(frame)
	copy(v.Hash[:], frame[8:])
	return v, true
}
