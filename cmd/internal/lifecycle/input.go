package lifecycle

import (
	"context"
	"errors"
	"io"
	"io/fs"
)

var errUnreadInput = errors.New("interrupted before the end of the file")

// InterruptibleInput returns a reader of r that ends when ctx is done, so that a command can stop reading
// and still pass on what it has buffered. A pipe or a terminal is followed until then, and ends with io.EOF.
// A regular file is a job to finish, so it ends with an error unless all of it has been read.
func InterruptibleInput(ctx context.Context, r io.Reader) io.Reader {
	if IsRegularFile(r) {
		return &fileInput{ctx: ctx, r: r}
	}
	return &followedInput{ctx: ctx, r: r}
}

// IsRegularFile reports whether r is a regular file, whose reads do not wait for another program.
func IsRegularFile(r io.Reader) bool {
	file, ok := r.(fs.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode().IsRegular()
}

type fileInput struct {
	ctx        context.Context
	r          io.Reader
	isCutShort bool
}

func (in *fileInput) Read(p []byte) (int, error) {
	n, err := in.r.Read(p)
	if n > 0 && in.ctx.Err() != nil {
		in.isCutShort = true
	}
	if in.isCutShort {
		return 0, errUnreadInput
	}
	return n, err
}

type followedInput struct {
	ctx context.Context
	r   io.Reader
}

func (in *followedInput) Read(p []byte) (int, error) {
	if in.ctx.Err() != nil {
		return 0, io.EOF
	}
	// Nothing portable interrupts a blocked read, so it may outlive this call, and needs its own buffer.
	buf := make([]byte, len(p))
	var n int
	done := make(chan error, 1)
	go func() {
		var err error
		n, err = in.r.Read(buf)
		done <- err
	}()
	select {
	case err := <-done:
		return copy(p, buf[:n]), err
	case <-in.ctx.Done():
		return 0, io.EOF
	}
}
