package content

import (
	"context"
	"errors"
	"os"

	"github.com/zyremesh/go-zyre/filemq"
)

var errNotReusable = errors.New("content: the existing file was not delivered by this sender")

// ReusesOldVersions makes the FILEMQ client request changed files as delta updates.
func (b *inbox) ReusesOldVersions() {}

// openOld opens the current version of a file as the basis for a delta update.
//
// A sender can see which parts are not requested, so it could test guesses about the old version. On a
// secure mesh, the old version must therefore have come from the same key.
func (b *inbox) openOld(ctx context.Context, name string) (filemq.Content, error) {
	f, err := b.Store.Open(ctx, name)
	if err != nil {
		f, err = b.openUnknown(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	r := b.senders.Get(name)
	isFromOtherKey := b.senders.secure && r.Sender != b.sender
	if !r.Covers(f.Entry().SHA256) || isFromOtherKey {
		return nil, errors.Join(errNotReusable, f.Close())
	}
	return f, nil
}

// openUnknown opens a file that the store has not hashed since its time or inode changed.
func (b *inbox) openUnknown(ctx context.Context, name string) (filemq.Content, error) {
	info, err := b.senders.Lstat(name)
	if err != nil || !info.Mode().IsRegular() {
		return nil, errNotReusable
	}
	digest, err := b.senders.ReadDigest(ctx, name)
	if err != nil {
		return nil, err
	}
	file, err := b.senders.Open(name)
	if err != nil {
		return nil, err
	}
	return oldFile{file, filemq.Entry{Path: name, Size: info.Size(), SHA256: digest}}, nil
}

// oldFile adapts an inbox file to filemq.Content.
type oldFile struct {
	*os.File
	entry filemq.Entry
}

func (f oldFile) Entry() filemq.Entry { return f.entry }
