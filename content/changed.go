package content

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/fileguard"
)

// A sender may replace or delete only what was received. The content decides that, because
// an edit can keep the size and the time of a file.

var (
	// errTaken means that a name belongs to another sender, or to the owner of the inbox.
	errTaken = errors.New("a file of that name did not come from this sender: remove it to receive this one")
	// errChanged refuses a new version of a file that the owner of the inbox has changed.
	errChanged = fmt.Errorf("%w: rename or remove that copy to receive this one", fileguard.ErrKept)
)

// A digester returns the SHA-256 of a regular file in the inbox.
type digester func(ctx context.Context, name string) (filemq.SHA256, error)

// check returns an error unless the sender may give a name the content next, which is zero
// if it is unknown, and for a deletion. It returns the digest of the present file, if any.
func (b *inbox) check(ctx context.Context, name string, next filemq.SHA256, digest digester) (present filemq.SHA256, err error) {
	owns := b.senders.owns(name, b.sender)
	info, err := b.senders.root.Lstat(filepath.FromSlash(name))
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
		return present, nil
	case err != nil && !owns: // the store reports names that the system refuses
		return present, nil
	case err != nil:
		return present, err
	case !owns:
		return present, errTaken
	case !info.Mode().IsRegular():
		return present, errChanged
	}
	present, err = digest(ctx, name)
	if err != nil {
		return present, fmt.Errorf("cannot tell whether the file was changed: %w", err)
	}
	if present != next && !b.senders.receipt(name).covers(present) {
		return present, errChanged
	}
	return present, nil
}

// precheck is like check, before a file travels. It saves reading, and may miss a change.
func (b *inbox) precheck(ctx context.Context, name string, next filemq.SHA256) error {
	_, err := b.check(ctx, name, next, b.knownDigest)
	if err == nil {
		return nil
	}
	if conflict := b.Conflict(name); conflict != nil {
		return conflict // the name has another spelling, or is that of a folder
	}
	return fmt.Errorf("content: %q: %w", name, err)
}

// knownDigest is a digester that trusts the store while size, time and inode are the same.
func (b *inbox) knownDigest(ctx context.Context, name string) (filemq.SHA256, error) {
	f, err := b.Store.Open(ctx, name)
	if err != nil {
		return b.readDigest(ctx, name)
	}
	defer f.Close() // it was only read
	return f.Entry().SHA256, nil
}

// readDigest is a digester that reads the file.
func (b *inbox) readDigest(ctx context.Context, name string) (filemq.SHA256, error) {
	f, err := b.senders.root.Open(filepath.FromSlash(name))
	if err != nil {
		return filemq.SHA256{}, err
	}
	defer f.Close() // it was only read
	sum := sha256.New()
	_, err = io.Copy(sum, contextReader{ctx, f})
	return filemq.SHA256(sum.Sum(nil)), err
}

// A contextReader reads until its context ends.
type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (r contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.r.Read(p)
}
