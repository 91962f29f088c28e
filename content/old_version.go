package content

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/filemq"
)

var errNotReusable = errors.New("content: the file is not one that this sender has delivered")

// ReusesOldVersions tells the client of FILEMQ to ask for changed files in pieces.
func (b *inbox) ReusesOldVersions() {}

// openOld opens the present version of a file, to take parts of the next one from it.
//
// A sender sees which parts are not requested, so it could test guesses about the old version. With
// security, that must therefore be one that the same key has delivered.
func (b *inbox) openOld(ctx context.Context, name string) (filemq.Content, error) {
	f, err := b.Store.Open(ctx, name)
	if err != nil {
		f, err = b.openUnknown(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	r := b.senders.Get(name)
	if !r.Covers(f.Entry().SHA256) || b.senders.secure && r.Sender != b.sender {
		return nil, errors.Join(errNotReusable, f.Close())
	}
	return f, nil
}

// openUnknown opens a file that the store has not read since it got another time or inode.
func (b *inbox) openUnknown(ctx context.Context, name string) (filemq.Content, error) {
	root := b.senders.Root()
	info, err := root.Lstat(filepath.FromSlash(name))
	if err != nil || !info.Mode().IsRegular() {
		return nil, errNotReusable
	}
	digest, err := b.senders.ReadDigest(ctx, name)
	if err != nil {
		return nil, err
	}
	file, err := root.Open(filepath.FromSlash(name))
	if err != nil {
		return nil, err
	}
	return oldFile{file, filemq.Entry{Path: name, Size: info.Size(), SHA256: digest}}, nil
}

// oldFile is a file of the inbox as a filemq.Content.
type oldFile struct {
	*os.File
	entry filemq.Entry
}

func (f oldFile) Entry() filemq.Entry { return f.entry }
