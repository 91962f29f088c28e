package photo

import (
	"bytes"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"strings"
)

const (
	jpegSignature = "\xff\xd8\xff"

	markerBaseline    = 0xc0
	markerProgressive = 0xc2
	markerStart       = 0xd8
	markerEnd         = 0xd9
	markerScan        = 0xda
	markerApp0        = 0xe0
	markerApp1        = 0xe1
	markerApp15       = 0xef
	markerComment     = 0xfe

	xmpPrefix         = "http://ns.adobe.com/xap/1.0/\x00"
	extendedXMPPrefix = "http://ns.adobe.com/xmp/extension/\x00"
	// extendedXMPHeader covers the prefix, a digest, the total length and the offset of this part.
	extendedXMPHeader = int64(len(extendedXMPPrefix)) + 32 + 4 + 4
	photoshopPrefix   = "Photoshop 3.0\x00"
)

var (
	// displayPrefixes start the application segments that describe colors, HDR gain maps and appended images.
	displayPrefixes = []string{"ICC_PROFILE\x00", "MPF\x00", "urn:iso:std:iso:ts:21496", "AROT\x00", "Adobe", "JFIF"}
	// keptPrefixes start those with a thumbnail, a caption or content credentials.
	keptPrefixes = []string{"JFXX\x00", "Ducky", "JP"}
)

// jpegSegments calls visit for each segment before the image data.
func jpegSegments(r region, visit func(marker byte, body region) error) error {
	for offset := int64(2); ; {
		header, err := r.read(offset, 4)
		switch {
		case err != nil:
			return err
		case header[0] != 0xff || !startsSegment(header[1]):
			offset++
			continue
		case header[1] == markerScan || header[1] == markerEnd:
			return nil
		}
		body, err := r.part(offset+4, int64(binary.BigEndian.Uint16(header[2:]))-2)
		if err != nil {
			return err
		}
		if err := visit(header[1], body); err != nil {
			return err
		}
		offset += 4 + body.size
	}
}

// startsSegment reports whether a marker is not padding or a restart, which decoders skip. The memory limit
// for thumbnails relies on seeing the same segments as the decoder.
func startsSegment(marker byte) bool {
	isRestart := 0xd0 <= marker && marker <= 0xd7
	return marker != 0 && marker != 0xff && !isRestart
}

// indexMarker returns the position of the first marker that ends compressed data, or -1.
func indexMarker(data []byte) int {
	for at := 0; ; at++ {
		i := bytes.IndexByte(data[at:], 0xff)
		at += i
		if i < 0 || at+1 == len(data) {
			return -1
		}
		if startsSegment(data[at+1]) {
			return at
		}
	}
}

// jpeg cleans a JPEG file.
func (c *cleaner) jpeg(r region) error {
	size, err := c.jpegImage(r)
	if err != nil {
		return err
	}
	return c.trailer(r.from(size))
}

// splitBlocks collects the metadata of one image that can span several segments.
type splitBlocks struct {
	extendedXMP map[string][]region // by header, which sorts the parts of each packet by their offsets
	photoshop   []region
}

// jpegImage cleans the image at the start of r, and returns its size. A damaged image extends to the end of r.
func (c *cleaner) jpegImage(r region) (size int64, err error) {
	split := splitBlocks{extendedXMP: map[string][]region{}}
	size, err = c.jpegMarkers(r, &split)
	if err != nil {
		size = r.size
	}
	if err := c.tolerate(err); err != nil {
		return 0, err
	}
	var extended []region
	for _, header := range slices.Sorted(maps.Keys(split.extendedXMP)) {
		extended = append(extended, split.extendedXMP[header]...)
	}
	err = errors.Join(
		c.tolerate(c.edit(extended, func(data []byte) error { return c.xmp(r.over(data)) })),
		c.tolerate(c.edit(split.photoshop, func(data []byte) error { return c.photoshop(r.over(data)) })),
	)
	if err != nil {
		return 0, err
	}
	// The search does not depend on the structure, so it finds what a wrong segment length hides.
	return size, c.tolerate(c.embedded(r.before(size)))
}

// jpegMarkers cleans the segments before, between and after the scans, and returns where the image ends.
func (c *cleaner) jpegMarkers(r region, split *splitBlocks) (int64, error) {
	for offset := int64(2); ; {
		skipped, err := r.from(offset).find(indexMarker)
		offset += skipped
		if err != nil || offset == r.size {
			return offset, err
		}
		header, err := r.from(offset).head(4)
		switch {
		case err != nil:
			return 0, err
		case header[1] == markerEnd:
			return offset + 2, nil
		case header[1] == markerStart: // the image was cut off, and another follows
			return offset, nil
		case header[1] < markerBaseline || len(header) < 4:
			return 0, errMalformed
		}
		body, err := r.part(offset+4, int64(binary.BigEndian.Uint16([]byte(header[2:])))-2)
		if err != nil {
			return 0, err
		}
		if err := c.tolerate(c.segment(header[1], body, split)); err != nil {
			return 0, err
		}
		offset += 4 + body.size
	}
}

func (c *cleaner) segment(marker byte, body region, split *splitBlocks) error {
	isApplication := markerApp0 <= marker && marker <= markerApp15
	if !isApplication && marker != markerComment {
		return nil
	}
	head, err := body.head(extendedXMPHeader)
	switch {
	case err != nil || hasAt(head, 0, displayPrefixes...):
		return err
	case strings.HasPrefix(head, exifPrefix):
		return c.exifBlock(body)
	case strings.HasPrefix(head, xmpPrefix):
		return c.xmp(body)
	case strings.HasPrefix(head, extendedXMPPrefix):
		split.extendedXMP[head] = append(split.extendedXMP[head], body.from(extendedXMPHeader))
	case strings.HasPrefix(head, photoshopPrefix):
		split.photoshop = append(split.photoshop, body.from(int64(len(photoshopPrefix))))
	case marker == markerComment || hasAt(head, 0, keptPrefixes...):
		return c.inspect(body)
	default:
		return c.erase(body)
	}
	return nil
}
