package photo

import (
	"bytes"
	"encoding/binary"
)

// An itemKind is the content of a metadata item in a HEIC or AVIF file.
type itemKind int

const (
	exifItem itemKind = iota + 1
	xmpItem
	jpegItem
	otherItem // metadata in a vendor's format
)

// items cleans the metadata items of an image, given the children of its meta box.
func (c *cleaner) items(file region, meta map[string]region) error {
	kinds, err := metadataItems(meta["iinf"])
	if err != nil || len(kinds) == 0 {
		return err
	}
	cleaned := 0
	err = eachItem(file, meta, kinds, func(kind itemKind, extents []region) error {
		cleaned++
		return c.edit(extents, func(data []byte) error { return c.item(kind, file.over(data)) })
	})
	if err == nil && cleaned < len(kinds) {
		return errMalformed
	}
	return err
}

func (c *cleaner) item(kind itemKind, r region) error {
	switch kind {
	case xmpItem:
		return c.xmp(r)
	case jpegItem:
		return c.embedded(r) // the first segments may be stored elsewhere
	case otherItem:
		return c.inspect(r)
	}
	offset, err := r.read(0, 4)
	if err != nil {
		return err
	}
	return c.exifBlock(r.from(4 + int64(binary.BigEndian.Uint32(offset))))
}

// metadataItems returns the items that can contain metadata in an item information box, by their IDs.
func metadataItems(info region) (map[int64]itemKind, error) {
	version, err := info.read(0, 1)
	if err != nil {
		return nil, err
	}
	kinds := map[int64]itemKind{}
	err = eachBox(info.from(4+int64(fieldSize(version[0] > 0))), func(b box) error {
		head, err := b.body.head(256)
		if err != nil {
			return err
		}
		fields := cursor{data: []byte(head)}
		version := fields.number(4) >> 24
		id := fields.number(fieldSize(version > 2))
		fields.number(2) // the protection index
		_, contentType, _ := bytes.Cut(fields.data, []byte{0})
		contentType, encoding, _ := bytes.Cut(contentType, []byte{0})
		switch {
		case bytes.HasPrefix(fields.data, []byte("Exif")):
			kinds[id] = exifItem
		case bytes.HasPrefix(fields.data, []byte("jpeg")):
			kinds[id] = jpegItem
		case bytes.HasPrefix(fields.data, []byte("uri ")):
			kinds[id] = otherItem
		case !bytes.HasPrefix(fields.data, []byte("mime")):
		case len(bytes.Trim(encoding, "\x00")) > 0:
			return errMalformed // compressed
		case string(contentType) == "application/rdf+xml":
			kinds[id] = xmpItem
		default:
			kinds[id] = otherItem
		}
		return nil
	})
	return kinds, err
}

// fieldSize returns the size of a field that later versions of a box have widened.
func fieldSize(isWide bool) int {
	if isWide {
		return 4
	}
	return 2
}

// eachItem calls visit with the extents that the item location box lists for each item in kinds.
func eachItem(file region, meta map[string]region, kinds map[int64]itemKind, visit func(itemKind, []region) error) error {
	locations, ok := meta["iloc"]
	if !ok {
		return errMalformed
	}
	table, err := locations.read(0, locations.size)
	if err != nil {
		return err
	}
	fields := cursor{data: table}
	version := fields.number(4) >> 24
	sizes := int(fields.number(2))
	offsetSize, lengthSize, baseSize, indexSize := sizes>>12, sizes>>8&15, sizes>>4&15, sizes&15
	methodSize := 2
	if version == 0 {
		methodSize = 0
		indexSize = 0
	}
	for range fields.number(fieldSize(version > 1)) {
		kind := kinds[fields.number(fieldSize(version > 1))]
		source := file
		if isInMeta := fields.number(methodSize) != 0; isInMeta {
			source = meta["idat"]
		}
		fields.number(2) // the data reference
		base := fields.number(baseSize)
		var extents []region
		for range fields.number(2) {
			fields.number(indexSize)
			offset := base + fields.number(offsetSize)
			extent, err := source.part(offset, fields.number(lengthSize))
			isMissing := err != nil || extent.size == 0
			isInvalid := kind != 0 && isMissing
			if isInvalid || file.budget.spend(0) != nil {
				return errMalformed
			}
			extents = append(extents, extent)
		}
		if fields.overrun {
			return errMalformed
		}
		if kind == 0 {
			continue
		}
		if err := visit(kind, extents); err != nil {
			return err
		}
	}
	return nil
}
