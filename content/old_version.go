package content

import (
	"context"
	"errors"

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
		return nil, err
	}
	r := b.senders.Get(name)
	if !r.Covers(f.Entry().SHA256) || b.senders.secure && r.Sender != b.sender {
		return nil, errors.Join(errNotReusable, f.Close())
	}
	return f, nil
}
