package actor

import (
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/tester/history"
)

// An actor's message has two frames: the numbered message of package history, and its purpose,
// padded with dots to the message size:
//
//	say ......      an answer is up to the receiver
//	probe 17 ...    asks for an echo
//	echo 17 .....   answers a probe
const (
	sayWord   = "say"
	probeWord = "probe"
	echoWord  = "echo"
)

// content is the second frame of a message.
type content struct {
	kind string
	ref  uint64 // which probe
	ok   bool   // true if an actor sent the message
}

// append appends the frame, with at least size bytes.
func (c content) append(dst []byte, size int) []byte {
	from := len(dst)
	dst = append(dst, c.kind...)
	dst = append(dst, ' ')
	dst = strconv.AppendUint(dst, c.ref, 10)
	dst = append(dst, ' ')
	for len(dst)-from < size {
		dst = append(dst, '.')
	}
	return dst
}

// parseContent reads both frames.
func parseContent(frames [][]byte) (c content) {
	if len(frames) != 2 {
		return c
	}
	if _, err := history.ParseMessage(frames[0]); err != nil {
		return c
	}
	parts := strings.SplitN(string(frames[1]), " ", 3)
	if len(parts) != 3 {
		return c
	}
	ref, err := strconv.ParseUint(parts[1], 10, 64)
	c.kind = parts[0]
	c.ref = ref
	isKnownKind := c.kind == sayWord || c.kind == probeWord || c.kind == echoWord
	c.ok = err == nil && isKnownKind
	return c
}
