package zyre_test

import (
	"hash/crc32"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// variants returns all the variants of a case in a long run. Otherwise it returns one, which depends on the
// name of the case, so that the cases together still cover every variant.
func variants[T any](name string, all ...T) []T {
	i := crc32.ChecksumIEEE([]byte(name)) % 251 % uint32(len(all))
	return long.Pick(all[i:i+1], all)
}
