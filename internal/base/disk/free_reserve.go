package disk

import "os"

// AutoReserve is the value of a reserve that selects DefaultReserve.
const AutoReserve = -1

const (
	maxDefaultReserve = 100 << 20 // bytes
	reserveShare      = 20        // the default reserve is at most 1/reserveShare of the disk
)

// FreeBytes returns the space that this user can still use on the disk of root. ok is false if it is
// unknown.
func FreeBytes(root *os.Root) (free int64, ok bool) {
	free, _, ok = space(root)
	return free, ok
}

// DefaultReserve returns how many bytes should stay free on the disk of root when the user has not
// chosen a reserve: 5% of the disk, but at most 100 MiB.
func DefaultReserve(root *os.Root) int64 {
	_, total, ok := space(root)
	if !ok {
		return maxDefaultReserve
	}
	return reserveFor(total)
}

func reserveFor(total int64) int64 { return min(total/reserveShare, maxDefaultReserve) }

// A Shortage is the number of bytes that must be freed on a disk before a file fits.
type Shortage int64

func (Shortage) Error() string { return "not enough disk space" }
