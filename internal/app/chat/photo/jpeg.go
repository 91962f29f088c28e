package photo

import (
	"bytes"
	"encoding/binary"
	"strings"
)

const (
	jpegSignature = "\xff\xd8\xff"

	markerBaseline    = 0xc0
	markerProgressive = 0xc2
	markerEnd         = 0xd9
	markerScan        = 0xda
	markerApp1        = 0xe1

	xmpPrefix         = "http://ns.adobe.com/xap/1.0/\x00"
	extendedXMPPrefix = "http://ns.adobe.com/xmp/extension/\x00"
	// extendedXMPHeader covers the prefix, a digest, the total length and the offset of this part.
	extendedXMPHeader = int64(len(extendedXMPPrefix)) + 32 + 4 + 4

	// searchBlock is how many bytes embedded reads at a time.
	searchBlock = 256 << 10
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

// jpeg cleans a JPEG file.
func (c *cleaner) jpeg(r region) error {
	// A damaged segment does not make the result unreliable, because embedded does not depend on the
	// structure.
	var extended []region
	walked := r
	walked.budget = newBudget()
	err := jpegSegments(walked, func(marker byte, body region) error {
		head, err := body.head(extendedXMPHeader)
		if marker == markerApp1 && strings.HasPrefix(head, extendedXMPPrefix) {
			extended = append(extended, body.from(extendedXMPHeader))
		}
		return err
	})
	if err != nil && err != errMalformed {
		return err
	}
	if err := c.tolerate(c.edit(extended, c.xmp)); err != nil {
		return err
	}
	return c.embedded(r)
}

// embedded cleans every EXIF segment, XMP segment and video in r. It searches for their signatures, because
// each vendor has its own index for the previews, gain maps and videos that it appends to a photo. The
// signatures are long enough not to occur by chance.
func (c *cleaner) embedded(r region) error {
	targets := []struct {
		signature string
		before    int64 // bytes from the start of the structure to its signature
		clean     func(region) error
	}{
		{exifPrefix, 4, c.app1},
		{xmpPrefix, 4, c.app1},
		{"ftyp", 4, c.appendedVideo},
	}
	block := make([]byte, min(r.size, searchBlock+int64(len(xmpPrefix))))
	for start := int64(0); start < r.size; start += searchBlock {
		block = block[:min(int64(len(block)), r.size-start)]
		if n, err := r.file.ReadAt(block, r.start+start); n < len(block) {
			return err
		}
		for _, target := range targets {
			for at := 0; ; at++ {
				i := bytes.Index(block[at:], []byte(target.signature))
				at += i
				if i < 0 || at >= searchBlock {
					break
				}
				if err := c.tolerate(target.clean(r.from(max(0, start+int64(at)-target.before)))); err != nil {
					return err
				}
				if r.budget.reads == 0 {
					return errMalformed
				}
			}
		}
	}
	return nil
}

// app1 cleans the EXIF or XMP segment at the start of r, if there is one.
func (c *cleaner) app1(r region) error {
	header, err := r.read(0, 5)
	if err != nil || header[0] != 0xff || header[1] != markerApp1 {
		return err
	}
	body, err := r.part(4, int64(binary.BigEndian.Uint16(header[2:]))-2)
	if err != nil {
		return err
	}
	if header[4] == exifPrefix[0] {
		return c.exif(body)
	}
	return c.edit([]region{body}, c.xmp)
}

// appendedVideo cleans the video of a motion photo at the start of r, if there is one.
func (c *cleaner) appendedVideo(r region) error {
	size, err := r.read(0, 4)
	if err != nil || binary.BigEndian.Uint32(size) > 0xff { // a real ftyp box is short
		return err
	}
	hasMovie := false
	err = eachBox(r, func(b box) error {
		hasMovie = hasMovie || b.kind == "moov"
		return c.box(r, b, 1)
	})
	if hasMovie && err == errMalformed {
		return nil // the vendor's index follows the video
	}
	return err
}
