package framing

import "time"

// A file's time is sent and stored as the low 64 bits of its nanoseconds since 1970. Those stand for the years
// 1901 to 2486, which is the range of XFS and includes that of ext4. time.Unix would decode 2300 as 1715.
const (
	firstFileSecond = -1 << 31
	lastFileSecond  = firstFileSecond + 1<<64/nanosPerSecond - 1
	nanosPerSecond  = 1_000_000_000
)

// HoldsFileTime reports whether FileTime can represent t.
func HoldsFileTime(t time.Time) bool {
	return t.Unix() >= firstFileSecond && t.Unix() <= lastFileSecond
}

// FileTime encodes the time of a file, or the nearest time that it can represent. Until 2262, that is t.UnixNano().
func FileTime(t time.Time) int64 {
	return min(max(t.Unix(), firstFileSecond), lastFileSecond)*nanosPerSecond + int64(t.Nanosecond())
}

// ParseFileTime decodes the result of FileTime.
func ParseFileTime(n int64) time.Time {
	sinceFirst := uint64(n - firstFileSecond*nanosPerSecond)
	return time.Unix(firstFileSecond+int64(sinceFirst/nanosPerSecond), int64(sinceFirst%nanosPerSecond))
}
