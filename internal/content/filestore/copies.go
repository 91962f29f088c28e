package filestore

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// CreateCopy is Create for a directory with a single source. The file gets a receipt with the mark, and Commit renames
// a file that the user has created or modified, unless that has the same content.
func (s *Store) CreateCopy(want filemq.Entry, receipts *fileguard.Receipts, mark string) (filemq.Partial, error) {
	p, err := s.CreateWith(want, fileguard.Terms{BeforeRename: receipts.Follow})
	if err != nil {
		return nil, err
	}
	return copyPartial{p, s, receipts, mark}, nil
}

type copyPartial struct {
	Partial
	s        *Store
	receipts *fileguard.Receipts
	mark     string
}

// Commit implements filemq.Partial.
func (p copyPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	check := func(next filemq.SHA256, isFree bool) (present filemq.SHA256, err error) {
		if p.s.cfg.Preserve != ExactModes { // The file comes from another host.
			err = p.receipts.CheckSideFile(ctx, is.Path, next)
		}
		if err != nil || isFree {
			return present, err
		}
		return fileguard.Rule{Receipts: p.receipts, Store: p.s}.MakeRoom(ctx, is.Path, next, p.s.cfg.Logger)
	}
	got, err := fileguard.Terms{Receipts: p.receipts}.Commit(ctx, p.Partial, is, fileguard.Receipt{Mirror: p.mark}, check)
	if errors.Is(err, fileguard.ErrIdentical) {
		p.s.DropPart(is.Path)
		return is, nil
	}
	return got, err
}
