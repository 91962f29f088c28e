package zre

import "math"

// Defaults of Limits.
const (
	DefaultGroups      = 1024
	DefaultHeaders     = 256
	DefaultHeaderBytes = 64 << 10
	DefaultFrames      = 1024
	DefaultMessage     = 64 << 20
)

// maxText is the largest value of a one-byte length field. It applies to group names everywhere:
// HELLO could carry longer ones, but JOIN could not.
const maxText = 255

// maxLongText is large enough that only the other limits restrict a longstr.
const maxLongText = math.MaxInt

// Limits restricts the size of one message, in either direction. A zero or negative field selects the default.
type Limits struct {
	Groups      int   // groups in one HELLO; if zero, DefaultGroups
	Headers     int   // headers in one HELLO; if zero, DefaultHeaders
	HeaderBytes int   // names and values of all headers together; if zero, DefaultHeaderBytes
	Frames      int   // frames after the header frame; if zero, DefaultFrames
	Message     int64 // bytes of all frames, header frame included; if zero, DefaultMessage
}

// WithDefaults returns l with its unset fields replaced by the defaults.
func (l Limits) WithDefaults() Limits {
	l.Groups = orDefault(l.Groups, DefaultGroups)
	l.Headers = orDefault(l.Headers, DefaultHeaders)
	l.HeaderBytes = orDefault(l.HeaderBytes, DefaultHeaderBytes)
	l.Frames = orDefault(l.Frames, DefaultFrames)
	l.Message = orDefault(l.Message, DefaultMessage)
	return l
}

func orDefault[T int | int64](value, preset T) T {
	if value <= 0 {
		return preset
	}
	return value
}
