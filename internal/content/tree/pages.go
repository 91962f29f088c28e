package tree

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash/fnv"
	"io/fs"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

// A page ends after a name whose hash is a multiple of meanPage, so a change affects only its own page.
const (
	meanPage = 64
	maxPage  = 1024
)

// A PageID is the start of the SHA-256 of a page.
type PageID [16]byte

// A Page is a run of entries of a listing. It is never modified.
type Page struct {
	ID      PageID
	Data    []byte
	Entries Listing
	Size    int // the bytes in Data and in the full names; only ParsePage sets it
}

// Pages is a whole listing in pages.
type Pages []Page

// IDOf returns the ID of the page with these bytes.
func IDOf(data []byte) PageID {
	sum := sha256.Sum256(data)
	return PageID(sum[:])
}

// IDs returns the concatenated IDs of the pages.
func (p Pages) IDs() []byte {
	ids := make([]byte, 0, len(p)*len(PageID{}))
	for i := range p {
		ids = append(ids, p[i].ID[:]...)
	}
	return ids
}

// Pages divides a listing into pages. It encodes only those that old lacks.
func (l Listing) Pages(old Pages) (pages Pages) {
	for len(l) > 0 {
		for len(old) > 0 && old[0].Entries[0].Name < l[0].Name {
			old = old[1:]
		}
		var page Page
		// The last page may have ended only because the listing did.
		if len(old) > 1 && slices.EqualFunc(old[0].Entries, l[:min(len(l), len(old[0].Entries))], isEqual) {
			page = old[0]
			page.Entries = l[:len(page.Entries)]
		} else {
			page = firstPage(l)
		}
		pages = append(pages, page)
		l = l[len(page.Entries):]
	}
	return pages
}

func firstPage(l Listing) Page {
	var data []byte
	last, hash := "", fnv.New32a()
	for i := range l {
		e, shared := l[i], 0
		for shared < min(len(last), len(e.Name)) && last[shared] == e.Name[shared] {
			shared++
		}
		for _, n := range [...]int{shared, len(e.Name) - shared, int(e.Kind), int(e.Mode), e.Group} {
			data = binary.AppendVarint(data, int64(n))
		}
		data = append(data, e.Name[shared:]...)
		if e.Kind.HasContent() {
			data = append(binary.AppendVarint(binary.AppendVarint(data, e.Size), e.ModTime), e.Digest[:]...)
		}
		last = e.Name
		hash.Reset()
		hash.Write([]byte(e.Name))
		if hash.Sum32()>>8%meanPage == 0 || i+1 == maxPage {
			l = l[:i+1]
			break
		}
	}
	return Page{ID: IDOf(data), Data: data, Entries: l}
}

// ErrMalformed means that a peer's pages do not contain a listing.
var ErrMalformed = errors.New("malformed listing")

// maxName limits a name, in bytes.
const maxName = 4096

// ParsePage decodes and validates a page, and retains data.
func ParsePage(data []byte) (page Page, err error) {
	rest := data
	number := func(limit int64) int64 {
		value, n := binary.Varint(rest)
		if n <= 0 || (limit >= 0 && (value < 0 || value > limit)) {
			err = ErrMalformed
			return 0
		}
		rest = rest[n:]
		return value
	}
	take := func(n int) []byte {
		if n > len(rest) {
			err = ErrMalformed
		}
		taken := rest[:min(n, len(rest))]
		rest = rest[len(taken):]
		return taken
	}
	const anyValue = -1
	page = Page{ID: IDOf(data), Data: data, Size: len(data)}
	for last := ""; err == nil && len(rest) > 0 && len(page.Entries) < maxPage; {
		shared := number(int64(len(last)))
		more := number(maxName - shared)
		e := &Entry{Kind: Kind(number(int64(Unknown))), Mode: fs.FileMode(number(int64(fs.ModePerm))), Group: int(number(anyValue))}
		e.Name = last[:shared] + string(take(int(more)))
		if e.Kind.HasContent() {
			e.Size = number(1 << 62)
			e.ModTime = number(anyValue)
			copy(e.Digest[:], take(len(e.Digest)))
		}
		// A zero digest would match the files of a copy whose digests are unknown.
		if (e.Name != "" && engine.CheckName(e.Name) != nil) || (e.Kind.HasContent() && e.Digest == Digest{}) {
			err = ErrMalformed
		}
		page.Entries = append(page.Entries, e)
		page.Size += len(e.Name)
		last = e.Name
	}
	if err != nil || len(rest) > 0 || len(page.Entries) == 0 {
		return Page{}, ErrMalformed
	}
	return page, nil
}

// Listing joins the pages. It fails unless they form a Listing.
func (p Pages) Listing() (Listing, error) {
	count := 0
	for i := range p {
		count += len(p[i].Entries)
	}
	l := make(Listing, 0, count)
	for i := range p {
		l = append(l, p[i].Entries...)
	}
	if count == 0 || l[0].Name != "" || l[0].Kind != Dir {
		return nil, ErrMalformed
	}
	dirs := []string{""} // those whose names begin the present one
	for i, e := range l[1:] {
		for !strings.HasPrefix(e.Name, dirs[len(dirs)-1]) {
			dirs = dirs[:len(dirs)-1]
		}
		if e.Name <= l[i].Name || !slices.Contains(dirs, Parent(e.Name)) {
			return nil, ErrMalformed
		}
		if e.Kind == Dir {
			dirs = append(dirs, e.Name)
		}
	}
	return l, nil
}
