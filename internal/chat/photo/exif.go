package photo

import (
	"encoding/binary"
	"strings"
)

// exifPrefix precedes the TIFF header in a JPEG segment. Some programs also write it in other formats.
const exifPrefix = "Exif\x00\x00"

// appleMakerNote starts the maker note of an iPhone, which has no location, and is needed to show HDR photos.
const appleMakerNote = "Apple iOS\x00"

const (
	tagGPSVersion   = 0x0000
	tagOrientation  = 0x0112
	tagSubIFDs      = 0x014a
	tagXMP          = 0x02bc
	tagIPTC         = 0x83bb
	tagGeoTiePoint  = 0x8482
	tagGeoTransform = 0x85d8
	tagPhotoshop    = 0x8649
	tagExif         = 0x8769
	tagGPS          = 0x8825
	tagMakerNote    = 0x927c
	tagInterop      = 0xa005
	tagDNGPrivate   = 0xc634
	tagDNGOriginal  = 0xc68c

	entrySize = 12
)

// typeSizes contains the size in bytes of one value of each TIFF field type.
var typeSizes = map[uint16]int64{1: 1, 2: 1, 3: 2, 4: 4, 5: 8, 6: 1, 7: 1, 8: 2, 9: 4, 10: 8, 11: 4, 12: 8, 13: 4, 129: 1}

// byteOrder returns the byte order that a TIFF header declares, or nil if head is not one.
func byteOrder(head string) binary.ByteOrder {
	switch {
	case strings.HasPrefix(head, "II*\x00"):
		return binary.LittleEndian
	case strings.HasPrefix(head, "MM\x00*"):
		return binary.BigEndian
	}
	return nil
}

// A tiff is a TIFF file or an EXIF block, which has the same structure.
type tiff struct {
	region
	order  binary.ByteOrder
	first  int64 // offset of the first directory
	isFile bool  // not an EXIF block inside another format
}

type entry struct {
	tag   uint16
	size  int64  // the value's size in bytes; -1 if its type is unknown
	value []byte // four bytes: the value if it fits, and otherwise its offset
}

func openTIFF(r region) (tiff, error) {
	head, err := r.head(int64(len(exifPrefix)))
	if err != nil {
		return tiff{}, err
	}
	if head == exifPrefix {
		r = r.from(int64(len(exifPrefix)))
	}
	header, err := r.read(0, 8)
	if err != nil {
		return tiff{}, err
	}
	order := byteOrder(string(header))
	if order == nil {
		return tiff{}, errMalformed
	}
	return tiff{region: r, order: order, first: int64(order.Uint32(header[4:]))}, nil
}

func (t tiff) offset(e entry) int64 { return int64(t.order.Uint32(e.value)) }

// directory returns the entries of the directory at an offset, and the offset of the next one or 0.
func (t tiff) directory(offset int64) (entries []entry, next int64, err error) {
	count, err := t.read(offset, 2)
	if err != nil {
		return nil, 0, err
	}
	size := int64(t.order.Uint16(count)) * entrySize
	table, err := t.read(offset+2, size)
	if err != nil {
		return nil, 0, err
	}
	for ; len(table) > 0; table = table[entrySize:] {
		e := entry{tag: t.order.Uint16(table), size: -1, value: table[8:entrySize]}
		if unit, ok := typeSizes[t.order.Uint16(table[2:])]; ok {
			e.size = unit * int64(t.order.Uint32(table[4:]))
		}
		entries = append(entries, e)
	}
	link, err := t.from(offset + 2 + size).head(4)
	if len(link) == 4 { // some programs omit the last link
		next = int64(t.order.Uint32([]byte(link)))
	}
	return entries, next, err
}

// values returns the region of a value that does not fit into its entry.
func (t tiff) values(e entry) (region, error) { return t.part(t.offset(e), e.size) }

// children returns the offsets of the directories that an entry points to, other than the GPS directory.
func (t tiff) children(e entry) ([]int64, error) {
	switch {
	case e.tag != tagExif && e.tag != tagInterop && e.tag != tagSubIFDs:
		return nil, nil
	case e.size <= 4:
		return []int64{t.offset(e)}, nil
	}
	var offsets []int64
	list, err := t.read(t.offset(e), e.size)
	for ; len(list) >= 4; list = list[4:] {
		offsets = append(offsets, int64(t.order.Uint32(list)))
	}
	return offsets, err
}

// tiffFile cleans a TIFF file, or a raw file that is based on TIFF.
func (c *cleaner) tiffFile(r region) error {
	t, err := openTIFF(r)
	if err != nil {
		return err
	}
	t.isFile = true
	if err := c.tolerate(c.directories(t)); err != nil {
		return err
	}
	return c.embedded(r) // raw files contain JPEG previews
}

// exifBlock cleans an EXIF block, and the thumbnail in it.
func (c *cleaner) exifBlock(r region) error {
	if err := c.tolerate(c.exif(r)); err != nil {
		return err
	}
	return c.inspect(r)
}

// exif cleans the directories of an EXIF block.
func (c *cleaner) exif(r region) error {
	t, err := openTIFF(r)
	if err != nil {
		return err
	}
	return c.directories(t)
}

func (c *cleaner) directories(t tiff) error {
	seen := map[int64]bool{0: true}
	for queue := []int64{t.first}; len(queue) > 0; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		entries, next, err := t.directory(queue[0])
		if err != nil {
			return err
		}
		queue = append(queue, next)
		for _, e := range entries {
			children, err := t.children(e)
			if err == nil {
				err = c.exifEntry(t, e)
			}
			if err := c.tolerate(err); err != nil {
				return err
			}
			queue = append(queue, children...)
		}
		if len(queue) > maxReads {
			return errMalformed
		}
	}
	return nil
}

func (c *cleaner) exifEntry(t tiff, e entry) error {
	var clean func(region) error
	switch e.tag {
	case tagGPS:
		return c.gps(t, t.offset(e))
	case tagGeoTiePoint, tagGeoTransform, tagDNGOriginal:
		return errMalformed
	case tagXMP:
		clean = c.xmp
	case tagIPTC:
		clean = c.iptc
	case tagPhotoshop:
		clean = c.photoshop
	case tagMakerNote, tagDNGPrivate:
		return c.makerNote(t, e)
	}
	if clean == nil || e.size <= 4 {
		return nil
	}
	value, err := t.values(e)
	if err != nil {
		return err
	}
	return c.nested(value, clean)
}

// makerNote erases a vendor's private data, in which many cameras store place names or coordinates. A raw
// file cannot be developed without it, so there it is only reported.
func (c *cleaner) makerNote(t tiff, e entry) error {
	isPointer := e.tag == tagDNGPrivate && e.size == 4 // in Sony's raw format
	if e.size <= 4 && !isPointer {
		return nil
	}
	note, err := t.values(e)
	if err != nil {
		return err
	}
	head, err := note.head(int64(len(appleMakerNote)))
	switch {
	case err != nil || head == appleMakerNote:
		return err
	case t.isFile:
		return errMalformed
	}
	return c.erase(note)
}

// gps overwrites a GPS directory and its values with zeros, which leaves a valid directory without entries.
func (c *cleaner) gps(t tiff, offset int64) error {
	if offset == 0 {
		return nil
	}
	entries, _, err := t.directory(offset)
	if err != nil {
		return err
	}
	hasOnlyVersion := len(entries) == 1 && entries[0].tag == tagGPSVersion
	if len(entries) == 0 || hasOnlyVersion {
		return nil
	}
	for _, e := range entries {
		if 0 <= e.size && e.size <= 4 {
			continue // the value is in the entry
		}
		if err := c.tolerate(t.clearPart(t.offset(e), e.size)); err != nil {
			return err
		}
	}
	c.removed++
	return t.clearPart(offset, 2+int64(len(entries))*entrySize)
}

func (t tiff) clearPart(offset, size int64) error {
	p, err := t.part(offset, size)
	if err != nil {
		return err
	}
	return p.clear()
}

// exifOrientation returns the orientation in an EXIF block, from 1 to 8. Like browsers, it treats a
// missing or damaged value as 1.
func exifOrientation(r region) int {
	t, err := openTIFF(r)
	if err != nil {
		return 1
	}
	entries, _, err := t.directory(t.first)
	if err != nil {
		return 1
	}
	for _, e := range entries {
		if value := int(t.order.Uint16(e.value)); e.tag == tagOrientation && 1 <= value && value <= 8 {
			return value
		}
	}
	return 1
}
