package photo

import (
	"encoding/binary"
	"strings"
)

const (
	// maxBoxDepth limits the nesting of boxes.
	maxBoxDepth = 10
	// xmpUUID identifies the box that holds the XMP of a video.
	xmpUUID = "\xbe\x7a\xcf\xcb\x97\xa9\x42\xe8\x9c\x71\x99\x94\x91\xe3\xaf\xac"
)

// A box is an element of the ISO base media file format, which HEIC, AVIF, MP4 and QuickTime share.
type box struct {
	kind  string
	whole region
	body  region
}

// eachBox calls visit for each box in r. It ignores a remainder that is too short for a box, because
// QuickTime ends some lists with four zeros.
func eachBox(r region, visit func(box) error) error {
	for r.size >= 8 {
		head, err := r.head(16)
		if err != nil {
			return err
		}
		fields := cursor{data: []byte(head)}
		size := fields.number(4)
		fields.number(4)
		headerSize := int64(8)
		switch size {
		case 0:
			size = r.size
		case 1:
			size = fields.number(8)
			headerSize = 16
		}
		whole, err := r.part(0, size)
		if err != nil || size < headerSize {
			return errMalformed
		}
		if err := visit(box{kind: head[4:8], whole: whole, body: whole.from(headerSize)}); err != nil {
			return err
		}
		r = r.from(size)
	}
	return nil
}

// boxes cleans the boxes in r, which is a part of file.
func (c *cleaner) boxes(file, r region, depth int) error {
	if depth > maxBoxDepth {
		return errMalformed
	}
	return eachBox(r, func(b box) error { return c.tolerate(c.box(file, b, depth)) })
}

func (c *cleaner) box(file region, b box, depth int) error {
	switch b.kind {
	case "moov", "trak", "udta", "mdia", "minf", "stbl", "mpvd": // mpvd is the video of a motion photo
		return c.boxes(file, b.body, depth+1)
	case "stsd":
		return c.boxes(file, b.body.from(8), depth+1)
	case "gpmd", "camm": // action cameras record a GPS track between the frames
		return errMalformed
	case "\xa9xyz", "loci":
		return c.free(b)
	case "meta":
		return c.meta(file, b.body)
	case "XMP_":
		return c.edit([]region{b.body}, c.xmp)
	case "uuid":
		id, err := b.body.head(int64(len(xmpUUID)))
		if id != xmpUUID {
			return err
		}
		return c.edit([]region{b.body.from(int64(len(xmpUUID)))}, c.xmp)
	case "sefd": // Samsung's appended data
		if depth == 0 {
			return c.embedded(b.body)
		}
	}
	return nil
}

// free turns a box into padding.
func (c *cleaner) free(b box) error {
	c.removed++
	if err := b.body.clear(); err != nil {
		return err
	}
	return b.whole.write(4, []byte("free"))
}

// meta cleans the items of an image, or the tags of a video.
func (c *cleaner) meta(file, body region) error {
	version, err := body.head(4)
	if err != nil {
		return err
	}
	if version == "\x00\x00\x00\x00" { // QuickTime omits this field
		body = body.from(4)
	}
	children := map[string]region{}
	err = eachBox(body, func(b box) error {
		children[b.kind] = b.body
		return nil
	})
	if err != nil {
		return err
	}
	if _, isImage := children["iinf"]; isImage {
		return c.items(file, children)
	}
	return c.videoTags(children["keys"], children["ilst"])
}

// videoTags cleans a list of tags. The type of each is either its name or a position in the list of keys.
func (c *cleaner) videoTags(keys, tags region) error {
	isLocation := map[string]bool{"\xa9xyz": true}
	var position uint32
	err := eachBox(keys.from(8), func(key box) error {
		position++
		name, err := key.body.head(100)
		if name == "location" || strings.HasPrefix(name, "com.apple.quicktime.location.") {
			isLocation[string(binary.BigEndian.AppendUint32(nil, position))] = true
		}
		return err
	})
	if err != nil {
		return err
	}
	return eachBox(tags, func(tag box) error {
		if isLocation[tag.kind] {
			return c.free(tag)
		}
		return nil
	})
}
