package framing

// maxName is the length of the longest cached name, in bytes. It equals the limit for group names.
const maxName = 255

// Intern returns string(b), and remembers it in one of the slots, whose number should be a power
// of two. A name evicts the one that shares its slot.
func Intern(slots []string, b []byte) string {
	if len(b) == 0 || len(b) > maxName {
		return string(b)
	}
	slot := &slots[hash(b)&uint32(len(slots)-1)]
	if *slot != string(b) {
		*slot = string(b)
	}
	return *slot
}

// hash is FNV-1a. A peer that makes names collide only loses the cache of its own connection.
func hash(b []byte) uint32 {
	h := uint32(2166136261)
	for _, x := range b {
		h = (h ^ uint32(x)) * 16777619
	}
	return h
}
