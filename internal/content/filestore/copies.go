package filestore

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// ReceiptsName is the file in which Copies records the digests of its files. Its receipts have no sender.
const ReceiptsName = ownDir + "/receipts"

// Copies is a directory with a single source: that of "zyre track" or "zyre filemq client".
type Copies struct {
	*Store
	Receipts *fileguard.Receipts
}

// OpenCopies opens such a directory. If a release without receipts has written it, inherit gets Config.FirstDigests,
// and must leave only the digests of the files that count as copies.
func OpenCopies(cfg Config, inherit func(s *Store, digests map[string]filemq.SHA256) error) (*Copies, error) {
	if _, err := os.Stat(filepath.Join(cfg.Dir, ReceiptsName)); errors.Is(err, fs.ErrNotExist) {
		cfg.FirstDigests = map[string]filemq.SHA256{}
	}
	store, err := Open(cfg)
	if err != nil {
		return nil, err
	}
	receipts, err := fileguard.Open(cfg.Dir, filepath.FromSlash(ReceiptsName), nil)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	c := &Copies{store, receipts}
	receipts.Damage().Report(store.cfg.Logger, "the records of some copied files were lost, so those files are treated as your own, and are not deleted")
	store.RestoreSpellings(receipts)
	if len(cfg.FirstDigests) == 0 {
		return c, nil
	}
	err = inherit(store, cfg.FirstDigests)
	var inherited []fileguard.Receipt
	for name, digest := range cfg.FirstDigests {
		inherited = append(inherited, fileguard.Receipt{Name: name, SHA256: digest.String()})
	}
	if err = errors.Join(err, receipts.Put(inherited...)); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Close closes the store and the receipts.
func (c *Copies) Close() error { return errors.Join(c.Store.Close(), c.Receipts.Close()) }

// Rule returns the rule for the source.
func (c *Copies) Rule() fileguard.Rule { return fileguard.Rule{Receipts: c.Receipts, Store: c.Store} }

// CreateCopy is like Create, but the file gets a receipt. Commit renames a file that the user has created or modified,
// unless that has the same content. markOf is fileguard.Terms.MarkOf, and may be nil.
func (c *Copies) CreateCopy(want filemq.Entry, markOf func(string) string) (filemq.Partial, error) {
	p, err := c.CreateWith(want, fileguard.Terms{BeforeRename: c.Receipts.Follow})
	if err != nil {
		return nil, err
	}
	return copyPartial{p, c, markOf}, nil
}

type copyPartial struct {
	Partial
	to     *Copies
	markOf func(string) string
}

// Commit implements filemq.Partial.
func (p copyPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	check := func(next filemq.SHA256, isFree bool) (present filemq.SHA256, err error) {
		if p.to.cfg.Preserve != ExactModes { // The file comes from another host.
			err = p.to.Receipts.CheckSideFile(ctx, is.Path, next)
		}
		if err != nil || isFree {
			return present, err
		}
		return p.to.Rule().MakeRoom(ctx, is.Path, next, p.to.cfg.Logger)
	}
	got, err := fileguard.Terms{Receipts: p.to.Receipts, MarkOf: p.markOf}.Commit(ctx, p.Partial, is, fileguard.Receipt{}, check)
	if errors.Is(err, fileguard.ErrIdentical) {
		p.to.DropPart(is.Path)
		return is, nil
	}
	return got, err
}
