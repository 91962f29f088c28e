package photo

import (
	"encoding/binary"
	"slices"
)

const (
	// maxBoxDepth limits the nesting of boxes.
	maxBoxDepth = 10
	// xmpUUID identifies the box that holds the XMP of a video.
	xmpUUID = "\xbe\x7a\xcf\xcb\x97\xa9\x42\xe8\x9c\x71\x99\x94\x91\xe3\xaf\xac"
)

var (
	// playbackBoxes are the standard boxes at the top level, and in a movie, that contain no metadata.
	playbackBoxes = []string{"ftyp", "styp", "mdat", "pdin", "sidx", "ssix", "prft", "mfra", "pnot", "mvhd", "mvex", "iods", "pssh", "ctab", "clip"}
	// keptUserData are the boxes of user data that contain captions, chapters or settings for players.
	keptUserData = []string{"name", "titl", "dscp", "cprt", "perf", "auth", "gnre", "albm", "yrrc", "kywd", "chpl", "kind", "tagc", "hnti", "hinf"}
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

// boxes cleans the boxes in r, which is a part of file. parent is the type of their box, or "" at the top.
func (c *cleaner) boxes(file, r region, parent string, depth int) error {
	if depth > maxBoxDepth {
		return errMalformed
	}
	return eachBox(r, func(b box) error { return c.tolerate(c.box(file, b, parent, depth)) })
}

func (c *cleaner) box(file region, b box, parent string, depth int) error {
	switch b.kind {
	case "moov", "moof", "trak", "udta", "minf", "stbl":
		return c.boxes(file, b.body, b.kind, depth+1)
	case "mpvd": // the video of a motion photo
		return c.boxes(b.body, b.body, "", depth+1)
	case "mdia":
		if err := c.tolerate(checkTrack(b.body)); err != nil {
			return err
		}
		return c.boxes(file, b.body, b.kind, depth+1)
	case "\xa9xyz", "loci":
		return c.free(b)
	case "free", "skip", "wide": // editors turn outdated metadata into padding
		return c.erase(b.body)
	case "meta":
		return c.meta(file, b.body)
	case "XMP_":
		return c.xmp(b.body)
	case "sefd":
		return c.nested(b.body, c.trailer)
	case "uuid":
		id, err := b.body.head(int64(len(xmpUUID)))
		if err != nil {
			return err
		}
		if id == xmpUUID {
			return c.xmp(b.body.from(int64(len(xmpUUID))))
		}
	}
	return c.otherBox(b, parent)
}

// otherBox handles a box that has no standard field for a location.
func (c *cleaner) otherBox(b box, parent string) error {
	isCaption := b.kind[0] == 0xa9 || slices.Contains(keptUserData, b.kind)
	switch {
	case parent == "udta" && !isCaption:
		return c.free(b)
	case slices.Contains(playbackBoxes, b.kind):
		return nil
	case parent == "" || parent == "moov":
		return errMalformed // dashcams store their routes in such boxes
	case parent == "udta" || b.kind == "uuid":
		return c.inspect(b.body)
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
		if _, isRepeated := children[b.kind]; isRepeated && b.kind != "free" {
			c.incomplete = true
		}
		children[b.kind] = b.body
		switch b.kind {
		case "hdlr", "keys", "ilst", "iinf", "iloc", "idat", "iprp", "iref":
			return nil
		case "free", "skip":
			return c.erase(b.body)
		case "xml ":
			return c.xmp(b.body.from(4))
		}
		return c.tolerate(c.inspect(b.body))
	})
	if err != nil {
		return err
	}
	if _, isImage := children["iinf"]; isImage {
		if err := c.tolerate(c.items(file, children)); err != nil {
			return err
		}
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
		if isLocationName(name) {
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
		return c.tolerate(c.videoTag(tag))
	})
}

// videoTag cleans a tag that has its own name inside it, or contains a caption or a cover image.
func (c *cleaner) videoTag(tag box) error {
	if tag.kind == "free" {
		return c.erase(tag.body)
	}
	isLocation := false
	if tag.kind == "----" {
		err := eachBox(tag.body, func(field box) error {
			name, err := field.body.from(4).head(100)
			if field.kind == "name" && isLocationName(name) {
				isLocation = true
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	if isLocation {
		return c.free(tag)
	}
	return c.inspect(tag.body)
}
