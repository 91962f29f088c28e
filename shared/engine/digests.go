package engine

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

// countAll adds the entries that are not yet included in the digests.
func (m *Map) countAll() {
	if !m.uncounted {
		return
	}
	m.uncounted = false
	for key, it := range m.items { // in any order
		e := it.shared
		if e == nil || e.counted != 0 {
			continue
		}
		e.bucket = sha256.Sum256([]byte(key))[0]
		sum := sha256.Sum256(e.Stamp.append([]byte(key + " ")))
		e.counted = binary.BigEndian.Uint64(sum[:8])
		m.digests[e.bucket] ^= e.counted
	}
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

// Differing returns the response to a sync request: the entries bound to this member, and then the
// entries of the buckets whose digests differ, each in stamp order.
func (m *Map) Differing(request []byte) ([]*Entry, error) {
	if len(request) != 0 && len(request) != digestSize {
		return nil, fmt.Errorf("malformed request: expected 0 or %d bytes", digestSize)
	}
	own := m.owners[m.id].sorted()
	if len(request) == 0 {
		return append(own, m.Shared()...), nil
	}
	if bytes.Equal(request, m.Digests()) {
		return own, nil
	}
	differs := func(e *Entry) bool { return binary.BigEndian.Uint64(request[8*int(e.bucket):]) != m.digests[e.bucket] }
	return append(own, m.entries(differs)...), nil
}
