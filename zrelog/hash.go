package zrelog

import "github.com/zyremesh/go-zyre/zre"

// Hash returns the 16-bit hash that identifies a node in a LOG. It is computed over the text form of the
// ID, with what RFC 20 calls a modified Bernstein hash: multiply by 33, then XOR. In a mesh of a few
// hundred nodes, a collision is likely.
func Hash(id zre.ID) uint16 { return hashText(id.String()) }

func hashText(s string) uint16 {
	var h uint16
	for i := range len(s) {
		h = h*33 ^ uint16(s[i])
	}
	return h
}
