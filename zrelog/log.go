package zrelog

import (
	"encoding/binary"
	"fmt"
	"strings"
	"time"
	"unicode"
)

const (
	nodeAt   = headBytes
	peerAt   = headBytes + 2
	timeAt   = headBytes + 4
	lengthAt = headBytes + 12

	// millisecondsFrom is the threshold above which a LOG's time is read as milliseconds; as seconds, it
	// would be the year 5138. Nodes based on the ZeroMQ Guide send seconds.
	millisecondsFrom = 100_000_000_000
)

// AppendLog appends r to dst as an RFC 20 LOG. A LOG carries hashes instead of IDs, no attributes, and
// one string of up to MaxLogText bytes: Group for Join, Leave and Leader, and Text for other events.
func AppendLog(dst []byte, r *Record) []byte {
	dst = append(dst, signature[0], signature[1], idLog, byte(r.Level), byte(r.Event))
	dst = binary.BigEndian.AppendUint16(dst, Hash(r.Node))
	peer := uint16(0)
	if !r.Peer.IsZero() {
		peer = Hash(r.Peer)
	}
	dst = binary.BigEndian.AppendUint16(dst, peer)
	dst = binary.BigEndian.AppendUint64(dst, uint64(max(r.Time, 0))/uint64(time.Millisecond))
	text := r.Text
	switch r.Event {
	case Join, Leave, Leader:
		text = r.Group
	}
	text, _ = trim(text, MaxLogText)
	text = strings.Map(printable, text)
	return append(append(dst, byte(len(text))), text...)
}

// printable replaces control characters, which a terminal would interpret.
func printable(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}

// parseLog parses a LOG. It ignores bytes after the text.
func parseLog(frame []byte, r *Record) error {
	if len(frame) <= lengthAt || len(frame)-lengthAt-1 < int(frame[lengthAt]) {
		return fmt.Errorf("%w: truncated LOG", ErrMalformed)
	}
	text := cleaned(string(frame[lengthAt+1:][:frame[lengthAt]]))
	*r = Record{Level: Level(frame[3]), Event: Event(frame[4]), Attrs: map[string]any{
		AttrHash: int64(binary.BigEndian.Uint16(frame[nodeAt:])),
	}}
	switch r.Event {
	case Join, Leave, Leader:
		r.Group, _ = trim(text, MaxGroup)
	default:
		r.Text = text
	}
	if peer := binary.BigEndian.Uint16(frame[peerAt:]); peer != 0 {
		r.Attrs[AttrPeerHash] = int64(peer)
	}
	unit := uint64(time.Millisecond)
	t := binary.BigEndian.Uint64(frame[timeAt:])
	if t < millisecondsFrom {
		unit = uint64(time.Second)
	}
	if t <= (1<<63-1)/unit { // otherwise, the time is impossible
		r.Time = int64(t * unit)
	}
	return nil
}
