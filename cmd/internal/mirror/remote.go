package mirror

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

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
	maxPageBytes    = 5 << 20 // more than the longest page has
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
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	pages, entries, size := make(tree.Pages, count), 0, 0
	add := func(i int, page tree.Page) {
		pages[i] = page
		entries += len(page.Entries)
		size += page.Size
		if page.ID != tree.PageID(ids[i*len(page.ID):]) || entries > 2*MaxEntries || size > maxListingBytes {
			cancel(tree.ErrMalformed)
		}
	}
	var missing []int
	for i := 0; i < count && ctx.Err() == nil; i++ {
		if page, isKnown := known[tree.PageID(ids[i*len(tree.PageID{}):])]; isKnown {
			add(i, page)
		} else {
			missing = append(missing, i)
		}
	}
	err := from.get(ctx, getPages, len(missing), func(i int) []int64 { return []int64{int64(missing[i])} }, func(i int, item io.Reader) {
		data, err := io.ReadAll(io.LimitReader(item, maxPageBytes))
		if err != nil || ctx.Err() != nil {
			return // The call fails too.
		}
		page, err := tree.ParsePage(data)
		if add(missing[i], page); err != nil {
			cancel(err)
		}
	})
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		return nil, err
	}
	s.pages = pages
	s.entries = entries
	return pages.Listing()
}
