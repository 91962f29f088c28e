package content

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// publishCopy implements hooks.Content.PublishCopy.
func (c *Content) publishCopy(ctx context.Context, group, path, name string) error {
	before, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("content: %w", err)
	}
	if !before.Mode().IsRegular() {
		return fmt.Errorf("content: %s is not a regular file", path)
	}
	is := filemq.Entry{Path: name, Size: before.Size(), ModTime: before.ModTime()}
	return c.publishWritten(group, is, func(w io.Writer) error { return copyFile(ctx, w, path, before) })
}

// copyFile copies a file to w, and fails if it has changed since before, other than by growing.
func copyFile(ctx context.Context, w io.Writer, path string, before os.FileInfo) error {
	f, err := disk.OpenShared(path)
	if err != nil {
		return err
	}
	defer f.Close() // opened read-only
	defer context.AfterFunc(ctx, func() { _ = f.Close() })()
	_, err = io.Copy(w, io.LimitReader(f, before.Size()))
	after, statErr := f.Stat()
	if err := cmp.Or(ctx.Err(), err, statErr); err != nil {
		return err
	}
	same := after.Size() == before.Size() && after.ModTime().Equal(before.ModTime())
	grown := after.Size() > before.Size() && os.SameFile(before, after)
	if !same && !grown {
		return filemq.ErrChanged
	}
	return nil
}
