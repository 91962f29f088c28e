// Package framing contains what the codecs share: measuring the frames of a message, and reading a frame
// without copying it.
package framing

// Size returns the number of bytes in all frames.
func Size(frames [][]byte) int {
	size := 0
	for _, f := range frames {
		size += len(f)
	}
	return size
}

// A Cursor reads from the front of a frame. After its first failure, it returns nothing more, so that a
// codec can read a whole body and check Err once. Each codec adds the fields of its own format.
type Cursor struct {
	Rest []byte
	Err  error
}

// Fail records err, unless the cursor has failed before.
func (c *Cursor) Fail(err error) {
	if c.Err == nil {
		c.Err = err
	}
	c.Rest = nil
}

// Take returns the next n bytes, which alias the frame. It reports false if there are fewer, or if the
// cursor has failed.
func (c *Cursor) Take(n uint64) ([]byte, bool) {
	if c.Err != nil || n > uint64(len(c.Rest)) {
		return nil, false
	}
	b := c.Rest[:n:n]
	c.Rest = c.Rest[n:]
	return b, true
}
