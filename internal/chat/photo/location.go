package photo

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
)

// A Location is the result of RemoveLocation.
type Location int

const (
	// NoLocation means that the file has no location data, or is not a photo or video. It is unchanged.
	NoLocation Location = iota
	// LocationRemoved means that location data, or private data that may contain it, is now overwritten.
	LocationRemoved
	// LocationMayRemain means that the format is unsupported, or that some metadata could not be cleaned.
	// Whatever location data could be found is overwritten.
	LocationMayRemain
)

// maxNesting limits how deeply images and metadata blocks can contain each other.
const maxNesting = 8

// RemoveLocation overwrites the location data in a file of the given size, as the package comment describes.
// The name matters only if the content is not recognized. The size, the pixels, the orientation and the
// color profile do not change. It returns only I/O errors.
func RemoveLocation(f File, size int64, name string) (Location, error) {
	var c cleaner
	err := c.tolerate(c.file(region{file: f, size: size, budget: newBudget(size)}, name))
	switch {
	case err != nil:
		return LocationMayRemain, fmt.Errorf("cannot remove the location metadata: %w", err)
	case c.incomplete:
		return LocationMayRemain, nil
	case c.removed > 0:
		return LocationRemoved, nil
	}
	return NoLocation, nil
}

// MayHaveLocation reports whether RemoveLocation would change or report a file, or cannot read it.
func MayHaveLocation(f io.ReaderAt, size int64, name string) bool {
	result, _ := RemoveLocation(readOnly{f}, size, name) // the first write fails, with LocationMayRemain
	return result != NoLocation
}

// A cleaner removes the location from one file. Each format has a method.
type cleaner struct {
	removed    int  // fields that were overwritten
	incomplete bool // some metadata could not be checked
	nesting    int  // active calls of nested
}

// tolerate records errMalformed and returns any other error, so that one damaged block does not
// prevent the next from being cleaned.
func (c *cleaner) tolerate(err error) error {
	if errors.Is(err, errMalformed) {
		c.incomplete = true
		return nil
	}
	return err
}

// nested cleans a structure that can contain itself.
func (c *cleaner) nested(r region, clean func(region) error) error {
	if c.nesting == maxNesting {
		return errMalformed
	}
	c.nesting++
	defer func() { c.nesting-- }()
	return clean(r)
}

func (c *cleaner) file(r region, name string) error {
	head, err := r.head(sniffSize)
	switch {
	case err != nil || head == "":
		return err
	case strings.HasPrefix(head, jpegSignature):
		return c.jpeg(r)
	case strings.HasPrefix(head, pngSignature):
		return c.png(r)
	case strings.HasPrefix(head, "RIFF") && hasAt(head, 8, "WEBP"):
		return c.webp(r)
	case hasAt(head, 0, "GIF87a", "GIF89a"):
		return checkGIF(r)
	case isUnsupported(head):
		return errMalformed
	case hasAt(head, 4, "ftyp") || isOldQuickTime(r, head):
		return c.boxes(r, r, "", 0)
	case byteOrder(head) != nil:
		return c.tiffFile(r)
	case strings.EqualFold(path.Ext(name), ".xmp"): // a sidecar, which accompanies a photo in its directory
		return c.xmp(r)
	case hasMediaExtension(name) || isDamagedQuickTime(head):
		return errMalformed
	}
	return nil
}

// erase overwrites r with zeros, unless it contains nothing else.
func (c *cleaner) erase(r region) error {
	first, err := r.find(indexNonZero)
	if err != nil || first == r.size {
		return err
	}
	c.removed++
	return r.from(first).clear()
}

// edit joins the parts of one metadata block in memory, calls clean, and writes back what has changed.
func (c *cleaner) edit(parts []region, clean func(data []byte) error) error {
	var data []byte
	for _, p := range parts {
		piece, err := p.read(0, p.size)
		if err != nil {
			return err
		}
		data = append(data, piece...)
	}
	original := bytes.Clone(data)
	if err := c.tolerate(clean(data)); err != nil || bytes.Equal(data, original) {
		return err
	}
	for _, p := range parts {
		if err := p.write(0, data[:p.size]); err != nil {
			return err
		}
		data = data[p.size:]
	}
	return nil
}
