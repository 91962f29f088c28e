package backlog

const (
	// minBody is the content size, in bytes, from which a message gets a Body. Smaller content is copied
	// into the Log of each recipient, which is as fast, and lets many messages share one write.
	minBody = 16 << 10
	// maxPrefix limits the leading frames, in encoded bytes, that stay in the Log although the message has
	// a Body.
	maxPrefix = 1 << 10
)

// Body is a copy of the content of a large message, which any number of logs can share.
//
// It starts with the data of the first large frame, without that frame's header. An encrypted
// connection thus starts a record there, which the receiver can decrypt directly into the frame.
type Body struct {
	buf    []byte // the data of content[prefix], and the encoded frames after it
	prefix int    // the number of small frames before it
	users  int    // the logs that refer to it
}

// NewBody copies content, whose frames have size bytes in total. It returns nil for a small message.
func NewBody(content [][]byte, size int) *Body {
	if size < minBody {
		return nil
	}
	prefix := 0
	for used := encodedSize(content[:1]); used <= maxPrefix; used += encodedSize(content[prefix : prefix+1]) {
		prefix++
	}
	first := content[prefix]
	rest := content[prefix+1:]
	buf := append(GetBuffer(len(first)+encodedSize(rest)), first...)
	b := bodies.Get().(*Body)
	*b = Body{buf: appendFrames(buf, rest, false), prefix: prefix}
	return b
}

// release recycles b once its last user has released it.
func (b *Body) release() {
	b.users--
	if b.users == 0 {
		PutBuffer(b.buf)
		*b = Body{}
		bodies.Put(b)
	}
}
