package talk

import (
	"context"
	"fmt"
	"io"
	"os"
)

// CopyFile fills an empty upload from a file. It fails if the file changes meanwhile, unless it only grows, as a
// log does.
func (u *Upload) CopyFile(ctx context.Context, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close() // it is only read
	before, err := f.Stat()
	if err != nil {
		return err
	}
	u.SetModified(before.ModTime().UnixMilli())
	copied, err := u.Append(ctx, 0, io.LimitReader(f, u.Size()))
	if err != nil {
		return err
	}
	after, err := f.Stat()
	if err != nil {
		return err
	}
	wasRewritten := !after.ModTime().Equal(before.ModTime()) && after.Size() <= before.Size()
	if wasRewritten || copied < u.Size() {
		return fmt.Errorf("%s changed while it was being copied: send it again", path)
	}
	return nil
}
