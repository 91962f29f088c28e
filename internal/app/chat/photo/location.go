package photo

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
)

// A Location is the result of RemoveLocation.
type Location int

const (
	// NoLocation means that the file has no location data, or is not a photo or video. It is unchanged.
	NoLocation Location = iota
	// LocationRemoved means that the file had location data, which is now overwritten.
	LocationRemoved
	// LocationMayRemain means that some metadata is damaged or has an unsupported format. Whatever
	// location data could be found is overwritten.
	LocationMayRemain
)

// RemoveLocation overwrites the location data in a file of the given size: the GPS directory of EXIF, the
// coordinates and place names of XMP, and the location of an MP4 or QuickTime video. It supports JPEG with
// appended images and videos, PNG, WebP, HEIC, AVIF, and TIFF with the raw formats that are based on it.
// The size, the pixels, the orientation and the color profile do not change. It returns only I/O errors.
func RemoveLocation(f File, size int64) (Location, error) {
	var c cleaner
	err := c.tolerate(c.file(region{file: f, size: size, budget: newBudget()}))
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

// A cleaner removes the location from one file. Each format has a method.
type cleaner struct {
	removed    int  // fields that were overwritten
	incomplete bool // some metadata could not be checked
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

// unsupportedSignatures start the photo formats that may have a location which this package cannot reach:
// the raw formats of Fujifilm, Olympus and Panasonic, BigTIFF, and JPEG XL.
var unsupportedSignatures = []string{"FUJIFILMCCD", "IIRO", "IIRS", "MMOR", "IIU\x00", "II+\x00", "MM\x00+", "\x00\x00\x00\x0cJXL "}

func (c *cleaner) file(r region) error {
	head, err := r.head(12)
	if err != nil || len(head) < 12 {
		return err
	}
	switch {
	case strings.HasPrefix(head, jpegSignature):
		return c.jpeg(r)
	case strings.HasPrefix(head, pngSignature):
		return c.png(r)
	case head[:4] == "RIFF" && head[8:] == "WEBP":
		return c.webp(r)
	case head[4:] == "ftypcrx ": // Canon's raw format stores EXIF in private boxes
		return errMalformed
	case head[4:8] == "ftyp":
		return c.boxes(r, r, 0)
	case byteOrder(head) != nil:
		if err := c.tolerate(c.exif(r)); err != nil {
			return err
		}
		return c.embedded(r) // raw files contain JPEG previews
	}
	for _, signature := range unsupportedSignatures {
		if strings.HasPrefix(head, signature) {
			return errMalformed
		}
	}
	return nil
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
