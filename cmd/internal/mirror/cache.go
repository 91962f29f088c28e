package mirror

import (
	"errors"
	"os"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// listingsDir contains a listingCache for each mirrored directory and sender.
const listingsDir = formats.StoreDir + "/listings"

// A listingCache is a file with pages, each in a frame of package appendfile. Losing it costs only time.
type listingCache struct {
	root *os.Root
	name string
	has  map[tree.PageID]bool // the pages that are known to be in the file
	size int                  // the file's length; negative if its end is damaged
}

// load returns those of the pages with the given IDs that the file has.
func (c *listingCache) load(ids []byte) (pages tree.Pages) {
	isWanted := map[tree.PageID]bool{}
	for id := range slices.Chunk(ids, len(tree.PageID{})) {
		isWanted[tree.PageID(id)] = true
	}
	rest, _ := c.root.ReadFile(c.name) // It may not exist.
	c.has = map[tree.PageID]bool{}
	c.size = len(rest)
	for data, ok := appendfile.ParseFrame(rest); ok; data, ok = appendfile.ParseFrame(rest) {
		if id := tree.IDOf(data); isWanted[id] && !c.has[id] {
			if page, err := tree.ParsePage(data); err == nil {
				pages = append(pages, page)
				c.has[id] = true
			}
		}
		rest = rest[appendfile.FrameHeadSize+len(data):]
	}
	if len(rest) > 0 {
		c.size = -1
	}
	return pages
}

// save appends the pages that the file lacks, or rewrites it once half of it is obsolete.
func (c *listingCache) save(pages tree.Pages) {
	needed := 0
	for i := range pages {
		needed += appendfile.FrameHeadSize + len(pages[i].Data)
	}
	flag := os.O_APPEND
	if c.size < 0 || c.size > 2*needed {
		flag = os.O_TRUNC
		clear(c.has)
		c.size = 0
	}
	var frames []byte
	for _, page := range pages {
		if !c.has[page.ID] {
			frames = appendfile.AppendFrame(frames, func(b []byte) []byte { return append(b, page.Data...) })
			c.has[page.ID] = true
		}
	}
	if len(frames) == 0 {
		return
	}
	c.size += len(frames)
	_ = c.root.Mkdir(listingsDir, 0o700) // It usually exists.
	file, err := c.root.OpenFile(c.name, os.O_WRONLY|os.O_CREATE|flag, 0o600)
	if err == nil {
		_, err = file.Write(frames)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		c.size = -1
	}
}
