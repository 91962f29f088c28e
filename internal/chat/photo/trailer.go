package photo

import (
	"encoding/binary"
	"errors"
	"strings"
)

// Samsung appends named blocks to a photo, followed by an index, its size, and samsungEnd.
const (
	samsungIndex     = "SEFH"
	samsungEnd       = "SEFT"
	samsungEntrySize = 12 // also the size of the index's header
)

// errEndOfVideo stops the walk over an appended video.
var errEndOfVideo = errors.New("end of the video")

// trailer cleans what follows the end of an image.
func (c *cleaner) trailer(r region) error {
	end, err := r.from(max(0, r.size-8)).head(8)
	if err != nil {
		return err
	}
	if !hasAt(end, 4, samsungEnd) {
		return c.appended(r)
	}
	if err := c.tolerate(c.samsung(r, int64(binary.LittleEndian.Uint32([]byte(end))))); err != nil {
		return err
	}
	return c.embedded(r) // the index may be incomplete
}

// appended cleans the JPEG images and videos in r, which are previews, gain maps and motion photos. It erases
// everything between them.
func (c *cleaner) appended(r region) error {
	index := indexOfAny(jpegSignature, "ftyp")
	for searched := int64(0); r.size > 0; {
		skipped, err := r.from(searched).find(index)
		if err != nil {
			return err
		}
		start := searched + skipped
		if start >= r.size {
			break
		}
		searched = start + 1
		head, err := r.from(start).head(4)
		if err != nil {
			return err
		}
		clean := c.jpegImage
		if head == "ftyp" {
			clean = c.appendedVideo
			start = max(0, start-4)
		}
		size, err := clean(r.from(start))
		if err != nil {
			return err
		}
		if size == 0 {
			continue
		}
		if err := c.erase(r.before(start)); err != nil {
			return err
		}
		r = r.from(start + size)
		searched = 0
	}
	return c.erase(r)
}

// startsVideo reports whether head is the header of an ftyp box, which is always short.
func startsVideo(head string) bool {
	return strings.HasPrefix(head, "\x00\x00\x00") && hasAt(head, 4, "ftyp")
}

// appendedVideo cleans the video at the start of r, and returns its size, or 0 if there is none.
func (c *cleaner) appendedVideo(r region) (size int64, err error) {
	head, err := r.head(8)
	if err != nil || !startsVideo(head) {
		return 0, err
	}
	hasMovie := false
	err = eachBox(r, func(b box) error {
		if strings.ContainsFunc(b.kind, func(r rune) bool { return r < ' ' }) {
			return errEndOfVideo
		}
		hasMovie = hasMovie || b.kind == "moov"
		size += b.whole.size
		return c.tolerate(c.box(r, b, "", 0))
	})
	isAtEnd := errors.Is(err, errEndOfVideo) || errors.Is(err, errMalformed) // other data follows the video
	if err != nil && !isAtEnd {
		return 0, err
	}
	if !hasMovie || r.budget.reads == 0 {
		c.incomplete = true
	}
	return size, nil
}

// samsung cleans a trailer that ends with Samsung's index. Samsung's gallery needs the index to play a motion photo.
func (c *cleaner) samsung(r region, indexSize int64) error {
	indexStart := r.size - 8 - indexSize
	index, err := r.read(indexStart, indexSize)
	if err != nil {
		return err
	}
	if len(index) < samsungEntrySize || string(index[:4]) != samsungIndex {
		return errMalformed
	}
	first := indexStart
	for entries := index[samsungEntrySize:]; len(entries) >= samsungEntrySize; entries = entries[samsungEntrySize:] {
		start := indexStart - int64(binary.LittleEndian.Uint32(entries[4:]))
		block, err := r.part(start, int64(binary.LittleEndian.Uint32(entries[8:])))
		if err == nil {
			first = min(first, start)
			err = c.samsungBlock(block)
		}
		if err := c.tolerate(err); err != nil {
			return err
		}
	}
	return c.appended(r.before(first))
}

// samsungBlock cleans a block, which has a type, the length of its name, the name, and data.
func (c *cleaner) samsungBlock(block region) error {
	header, err := block.read(0, 8)
	if err != nil {
		return err
	}
	name, err := block.read(8, int64(binary.LittleEndian.Uint32(header[4:])))
	if err != nil {
		return err
	}
	data := block.from(8 + int64(len(name)))
	head, err := data.head(8)
	switch {
	case err != nil:
		return err
	case string(name) == "MCC_Data" || isLocationName(string(name)): // MCC is the country of the mobile network
		return c.erase(data)
	case startsVideo(head) || strings.HasPrefix(head, jpegSignature):
		return c.nested(data, c.appended)
	}
	return c.inspect(data)
}
