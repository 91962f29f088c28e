package link

// partialFrame is a large frame whose end has not arrived. The reader reads the rest directly into
// its memory, which grows with what arrives, so that a header alone cannot claim much.
type partialFrame struct {
	body  []byte // the received part; nil if there is no such frame
	size  int    // the size of the whole body; at least len(body)
	flags byte   // the flags in its header
}

// start begins a large frame that has arrived as far as received.
func (f *partialFrame) start(flags byte, size int, received []byte) {
	f.flags = flags
	f.size = size
	f.body = append(newBody(min(size, max(firstBodyAlloc, len(received)))), received...)
}

// space returns the memory for the rest of the frame, nil if there is none.
func (f *partialFrame) space() []byte {
	if f.body == nil {
		return nil
	}
	if len(f.body) == cap(f.body) {
		grown := append(newBody(int(min(int64(f.size), int64(len(f.body))*bodyGrowth))), f.body...)
		freeBody(f.body)
		f.body = grown
	}
	return f.body[len(f.body):min(cap(f.body), f.size)]
}

// missing returns how many bytes of the frame have not arrived.
func (f *partialFrame) missing() int { return f.size - len(f.body) }
