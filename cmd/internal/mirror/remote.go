package mirror

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/packing"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// The limits of a listing from a peer. Its bytes count as in its pages, and again with the names spelled out.
const (
	// MaxEntries is the Source.MaxEntries of a Sender.
	MaxEntries      = 100_000
	maxListingBytes = 64 << 20
)

// errUnreachable means that a request to the sender has failed.
var errUnreachable = errors.New("the sender does not answer")

// remote is the source of a round at its sender.
type remote struct {
	mesh    *service.Mesh
	codec   *packing.Codec
	call    *service.Request // has asked for the round
	listing tree.Listing
}

// get requests count items, each by its numbers.
func (r remote) get(ctx context.Context, kind byte, count int, numbers func(i int) []int64, each func(i int, item io.Reader)) error {
	options := append(onlyTo(r.call.Caller, r.call.CallerKey), service.Patience(idleTimeout))
	for first := 0; first < count; first += maxWants {
		body, n := []byte{kind}, min(maxWants, count-first)
		for i := range n {
			for _, number := range numbers(first + i) {
				body = binary.AppendVarint(body, number)
			}
		}
		err := readItems(r.mesh.Stream(ctx, access.MirrorService, body, options...), r.codec, n, func(i int, item io.Reader) { each(first+i, item) })
		if err != nil {
			return fmt.Errorf("%w: %w", errUnreachable, err)
		}
	}
	return nil
}

// read is an Origin.
func (r remote) read(ctx context.Context, wants []Want, each func(i int, content io.Reader)) error {
	return r.get(ctx, getFiles, len(wants), func(i int) []int64 {
		at, _ := r.listing.Index(wants[i].Name)
		return []int64{int64(at), wants[i].Offset}
	}, each)
}

// update returns the listing whose pages have the given IDs. It requests only those that neither the session nor the
// cache has.
func (s *keptSession) update(ctx context.Context, from remote, ids []byte) (tree.Listing, error) {
	if len(ids) > 0 && bytes.Equal(ids, s.pages.IDs()) {
		return s.listing, nil
	}
	count := len(ids) / len(tree.PageID{})
	if count > 2*MaxEntries {
		return nil, tree.ErrMalformed
	}
	old := s.pages
	if old == nil {
		old = s.cache.load(ids)
	}
	known := make(map[tree.PageID]tree.Page, len(old))
	for _, page := range old {
		known[page.ID] = page
	}
	pages, size := make(tree.Pages, count), listingSize{}
	var missing []int
	for i := range pages {
		if pages[i] = known[tree.PageID(ids[i*len(tree.PageID{}):])]; pages[i].Data == nil {
			missing = append(missing, i)
		}
		if size.add(&pages[i]); size.isTooLarge() {
			return nil, tree.ErrMalformed
		}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	err := from.get(ctx, getPages, len(missing), func(i int) []int64 { return []int64{int64(missing[i])} }, func(i int, item io.Reader) {
		if ctx.Err() != nil {
			return
		}
		data, readErr := io.ReadAll(io.LimitReader(item, maxPageBytes))
		page, err := parsePage(data)
		pages[missing[i]] = page
		if size.add(&page); readErr == nil && (err != nil || size.isTooLarge()) {
			cancel(tree.ErrMalformed)
		}
	})
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		return nil, err
	}
	if size.isTooLarge() || !bytes.Equal(ids, pages.IDs()) {
		return nil, tree.ErrMalformed
	}
	listing, err := pages.Listing()
	if err == nil {
		s.pages = pages
		s.listing = listing
	}
	return listing, err
}

// maxPageBytes is more than the longest page has.
const maxPageBytes = 5 << 20

// parsePage decodes and validates a page.
func parsePage(data []byte) (tree.Page, error) {
	page, err := tree.ParsePage(data)
	for _, e := range page.Entries {
		if (e.Name != "" && engine.CheckName(e.Name) != nil) || (e.Kind.HasContent() && e.Digest == tree.Digest{}) {
			return tree.Page{}, tree.ErrMalformed
		}
	}
	return page, err
}

type listingSize struct{ entries, bytes int }

func (s *listingSize) add(page *tree.Page) {
	s.entries += len(page.Entries)
	s.bytes += len(page.Data)
	for _, e := range page.Entries {
		s.bytes += len(e.Name)
	}
}

func (s *listingSize) isTooLarge() bool { return s.entries > 2*MaxEntries || s.bytes > maxListingBytes }
