package photo

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"io"
	"strings"
)

const (
	pngSignature = "\x89PNG\r\n\x1a\n"
	// pngPadding is a private chunk type that decoders skip.
	pngPadding = "paDd"
	// pngEndSize is the size of the IEND chunk.
	pngEndSize = 12
	// maxInflated limits a compressed text chunk, in bytes.
	maxInflated = 4 << 20
	// inflaterSize is the least that a compressed chunk counts, for setting up its decompressor.
	inflaterSize = 1 << 10
)

// pngChunks calls visit with each chunk's type, and the region of its type, data and checksum.
func pngChunks(r region, visit func(kind string, chunk region) error) error {
	for offset := int64(len(pngSignature)); offset < r.size; {
		header, err := r.read(offset, 8)
		if err != nil || string(header[4:]) == "IEND" {
			return err
		}
		chunk, err := r.part(offset+4, int64(binary.BigEndian.Uint32(header))+8)
		if err != nil {
			return err
		}
		if err := visit(string(header[4:]), chunk); err != nil {
			return err
		}
		offset += 4 + chunk.size
	}
	return nil
}

func (c *cleaner) png(r region) error {
	end := int64(len(pngSignature))
	err := pngChunks(r, func(kind string, chunk region) error {
		end += 4 + chunk.size
		if hasAt(kind, 0, "IHDR", "PLTE", "IDAT", "fcTL", "fdAT", "iCCP", pngPadding) {
			return nil
		}
		return c.tolerate(c.edit([]region{chunk}, func(all []byte) error {
			removed := c.removed
			checked := all[:len(all)-4]
			err := c.pngChunk(r, checked)
			if c.removed > removed {
				binary.BigEndian.PutUint32(all[len(checked):], crc32.ChecksumIEEE(checked))
			}
			return err
		}))
	})
	if err != nil {
		return err
	}
	return c.trailer(r.from(end + pngEndSize))
}

// pngChunk cleans a chunk, given as its type and data.
func (c *cleaner) pngChunk(r region, chunk []byte) error {
	data := r.over(chunk[4:])
	switch string(chunk[:4]) {
	case "eXIf", "exIf":
		return c.exifBlock(data)
	case "zxIf", "zXIf": // compressed EXIF, which was proposed but never standardized
		c.pad(chunk)
		return nil
	case "tXMP":
		return c.xmp(data)
	case "tEXt", "zTXt", "iTXt":
		return c.pngText(r, chunk)
	}
	return c.inspect(data)
}

// pngText cleans a text chunk, given as its type and data. Compressed or hexadecimal metadata cannot be
// edited in place, so such a chunk becomes padding if it has a location.
func (c *cleaner) pngText(r region, chunk []byte) error {
	key, text, _ := bytes.Cut(chunk[4:], []byte{0})
	keyword := strings.ToLower(string(key))
	if isLocationName(keyword) {
		c.pad(chunk)
		return nil
	}
	isProfile := strings.HasPrefix(keyword, "raw profile type ") // written by ImageMagick and GIMP
	text, isCompressed, err := pngTextValue(r.budget, string(chunk[:4]), text)
	if err == nil && isProfile {
		text, err = decodeProfile(text)
	}
	if err != nil {
		return err
	}
	removed := c.removed
	err = c.textCleaner(keyword, text)(r.over(text))
	isCopy := isCompressed || isProfile
	if isCopy && c.removed > removed {
		c.pad(chunk)
	}
	return err
}

// textCleaner returns the method for the decoded text of a chunk with a lowercase keyword.
func (c *cleaner) textCleaner(keyword string, text []byte) func(region) error {
	switch keyword {
	case "xml:com.adobe.xmp", "raw profile type xmp":
		return c.xmp
	case "raw profile type exif", "raw profile type app1":
		if bytes.HasPrefix(text, []byte(xmpPrefix)) {
			return c.xmp
		}
		return c.exifBlock
	case "raw profile type iptc", "raw profile type 8bim", "raw profile type app13":
		return c.iptc
	}
	return c.inspect
}

func (c *cleaner) pad(chunk []byte) {
	c.removed++
	clear(chunk)
	copy(chunk, pngPadding)
}

// pngTextValue returns the text of a chunk, given the data that follows its keyword.
func pngTextValue(b *budget, kind string, data []byte) (text []byte, isCompressed bool, err error) {
	switch {
	case kind == "tEXt":
		return data, false, nil
	case len(data) < 2:
		return nil, false, errMalformed
	case kind == "zTXt":
		text = data[1:]
	default:
		_, text, _ = bytes.Cut(data[2:], []byte{0}) // the language
		_, text, _ = bytes.Cut(text, []byte{0})     // the translated keyword
		if data[0] == 0 {
			return text, false, nil
		}
	}
	// The limit is charged in advance, and the unused part is returned if the chunk is valid.
	limit := max(min(b.bytes, maxInflated), inflaterSize)
	if err := b.spend(limit); err != nil {
		return nil, true, err
	}
	inflater, err := zlib.NewReader(bytes.NewReader(text))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(inflater, limit+1))
	}
	if err != nil || int64(len(text)) > limit {
		return nil, true, errMalformed
	}
	b.bytes += limit - max(int64(len(text)), inflaterSize)
	return text, true, nil
}

// decodeProfile decodes a raw profile: a line with its name, one with its length, and lines of hexadecimal.
func decodeProfile(text []byte) ([]byte, error) {
	_, text, _ = bytes.Cut(bytes.TrimSpace(text), []byte("\n"))
	_, text, _ = bytes.Cut(text, []byte("\n"))
	data, err := hex.AppendDecode(nil, bytes.ReplaceAll(text, []byte("\n"), nil))
	if err != nil {
		return nil, errMalformed
	}
	return data, nil
}

// webpChunks calls visit with the type and data of each chunk.
func webpChunks(r region, visit func(kind string, data region) error) error {
	for offset := int64(12); offset < r.size; {
		header, err := r.read(offset, 8)
		if err != nil {
			return err
		}
		data, err := r.part(offset+8, int64(binary.LittleEndian.Uint32(header[4:])))
		if err != nil {
			return err
		}
		if err := visit(string(header[:4]), data); err != nil {
			return err
		}
		offset += 8 + data.size + data.size%2
	}
	return nil
}

func (c *cleaner) webp(r region) error {
	return webpChunks(r, func(kind string, data region) error {
		switch kind {
		case "VP8 ", "VP8L", "VP8X", "ALPH", "ANIM", "ICCP":
			return nil
		case "ANMF": // a frame has chunks of its own, after a header that is four bytes longer than the file's
			return c.nested(data.from(4), c.webp)
		case "EXIF":
			return c.tolerate(c.exifBlock(data))
		case "XMP ":
			return c.tolerate(c.xmp(data))
		case "PSAI":
			return c.tolerate(c.photoshop(data))
		}
		return c.tolerate(c.inspect(data))
	})
}
