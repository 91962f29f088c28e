package block

import "math/bits"

// With these, a filter seems to contain one in 200 absent entries.
const (
	bitsPerEntry = 11
	probes       = 7
)

// A bloom is a Bloom filter of hashes. It is never empty.
type bloom []byte

func newBloom(entries []uint64) bloom {
	const minSize = 2
	b := make(bloom, minSize+len(entries)*bitsPerEntry/8)
	for _, entry := range entries {
		at, step := b.firstProbe(entry)
		for range probes {
			index, mask := b.bit(at)
			b[index] |= mask
			at += step
		}
	}
	return b
}

func (b bloom) has(entry uint64) bool {
	at, step := b.firstProbe(entry)
	for range probes {
		if index, mask := b.bit(at); b[index]&mask == 0 {
			return false
		}
		at += step
	}
	return true
}

// firstProbe mixes an entry, because similar words have similar hashes. It includes the size, so that an entry does not
// collide with the same common words in every block.
func (b bloom) firstProbe(entry uint64) (at, step uint64) {
	entry += uint64(len(b)) * tripleSeed
	at = (entry ^ entry>>32) * prefixSeed
	return at, (at ^ at>>32) * pairSeed
}

// bit scales at to a position in b.
func (b bloom) bit(at uint64) (index uint64, mask byte) {
	position, _ := bits.Mul64(at, uint64(len(b))*8)
	return position / 8, 1 << (position % 8)
}
