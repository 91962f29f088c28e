package disk

import (
	"context"
	"io"
)

// Cancelable returns a reader that fails once ctx ends, so that copying or hashing a large file can stop.
func Cancelable(ctx context.Context, r io.Reader) io.Reader { return cancelable{ctx, r} }

type cancelable struct {
	ctx    context.Context
	reader io.Reader
}

func (r cancelable) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.reader.Read(b)
}
