package zrelog

import "errors"

// Errors returned by [Decoder.Parse]. Test for them with errors.Is.
var (
	// ErrForeign means that a frame is not a ZRE/LOG message, or is from a later version.
	ErrForeign = errors.New("zrelog: not a LOG or RECORD")
	// ErrMalformed means that a message is truncated, exceeds a limit, or has an invalid layout.
	ErrMalformed = errors.New("zrelog: malformed message")
)
