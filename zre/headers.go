package zre

import (
	"encoding/binary"
	"fmt"
)

// AppendHeaders appends h as a packed hash: the headers of HELLO, and frame 4 of the C API's ENTER
// event. Names must be at most 255 bytes long.
func AppendHeaders(dst []byte, h Headers) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(h)))
	for i := range h {
		dst = appendText(dst, h[i].Name)
		dst = appendLongText(dst, h[i].Value)
	}
	return dst
}

func (c *cursor) headers(limits Limits) Headers {
	n := c.count("headers", 5, limits.Headers)
	if n == 0 {
		return nil
	}
	h := make(Headers, n)
	room := limits.HeaderBytes
	for i := range h {
		name := c.text("header name")
		value := c.longText("header value", maxLongText)
		room -= len(name) + len(value)
		if room < 0 {
			c.fail("headers", fmt.Errorf("more than %d bytes", limits.HeaderBytes))
		}
		if c.Err != nil {
			return nil
		}
		h[i] = Header{Name: string(name), Value: string(value)}
	}
	return h
}

// headersSize is the length that AppendHeaders adds.
func headersSize(h Headers) int {
	n := 4
	for i := range h {
		n += 1 + len(h[i].Name) + 4 + len(h[i].Value)
	}
	return n
}
