package engine

import (
	"crypto/sha256"
	"encoding/binary"
)

// uncounted lists the items whose shared entry may be missing from the digests. Hashing waits until the
// digests are needed, because most entries are replaced before that.
type uncounted struct {
	items []*item
	isAll bool // there were too many to list
}

// add lists an item of a map with that many keys. After one in eight, visiting all costs little for each.
func (u *uncounted) add(it *item, keys int) {
	switch {
	case u.isAll:
	case len(u.items) < keys/8:
		u.items = append(u.items, it)
	default:
		*u = uncounted{isAll: true}
	}
}

// countAll adds the entries that are not yet included in the digests.
func (m *Map) countAll() {
	for _, it := range m.uncounted.items {
		m.countEntry(it.shared)
	}
	if m.uncounted.isAll {
		m.visit(neverPause, func(_ string, it *item) { m.countEntry(it.shared) })
	}
	m.uncounted = uncounted{}
}

func (m *Map) countEntry(e *Entry) {
	if e == nil || e.counted != 0 {
		return
	}
	e.bucket = sha256.Sum256([]byte(e.Key))[0]
	sum := sha256.Sum256(e.Stamp.append([]byte(e.Key + " ")))
	e.counted = binary.BigEndian.Uint64(sum[:8])
	m.digests[e.bucket] ^= e.counted
}

// digestSize is the length of a sync request that contains digests.
const digestSize = 256 * 8

// Digests returns the body of a sync request, which is empty if the map is.
func (m *Map) Digests() []byte {
	if m.count+m.deleted == 0 {
		return nil
	}
	m.countAll()
	b := make([]byte, 0, digestSize)
	for _, d := range m.digests {
		b = binary.BigEndian.AppendUint64(b, d)
	}
	return b
}
