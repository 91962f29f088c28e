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
	// maxInflated limits a compressed text chunk, in bytes.
	maxInflated = 4 << 20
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
	return pngChunks(r, func(kind string, chunk region) error {
		if kind != "eXIf" && kind != "tEXt" && kind != "zTXt" && kind != "iTXt" {
			return nil
		}
		return c.edit([]region{chunk}, func(all []byte) error {
			removed := c.removed
			checked := all[:len(all)-4]
			var err error
			if kind == "eXIf" {
				err = c.exif(r.over(checked[4:]))
			} else {
				err = c.pngText(r, checked)
			}
			if c.removed > removed {
				binary.BigEndian.PutUint32(all[len(checked):], crc32.ChecksumIEEE(checked))
			}
			return err
		})
	})
}

// pngText cleans a text chunk, given as its type and data. Compressed or hexadecimal metadata cannot be
// edited in place, so such a chunk becomes padding if it has a location.
func (c *cleaner) pngText(r region, chunk []byte) error {
	key, text, _ := bytes.Cut(chunk[4:], []byte{0})
	keyword := strings.ToLower(string(key))
	profile, isProfile := strings.CutPrefix(keyword, "raw profile type ") // written by ImageMagick and GIMP
	isEXIF := isProfile && (profile == "exif" || profile == "app1")
	isXMP := keyword == "xml:com.adobe.xmp" || keyword == "raw profile type xmp"
	if strings.HasPrefix(keyword, "exif:gps") {
		c.pad(chunk)
		return nil
	}
	if !isEXIF && !isXMP {
		return nil
	}
	text, isCompressed, err := pngTextValue(r.budget, string(chunk[:4]), text)
	if err == nil && isProfile {
		text, err = decodeProfile(text)
	}
	if err != nil {
		return err
	}
	removed := c.removed
	if isEXIF {
		err = c.exif(r.over(text))
	} else {
		err = c.xmp(text)
	}
	isCopy := isCompressed || isProfile
	if isCopy && c.removed > removed {
		c.pad(chunk)
	}
	return err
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
	// Charging the limit in advance also limits how many chunks are inflated.
	if err := b.spend(maxInflated); err != nil {
		return nil, true, err
	}
	inflater, err := zlib.NewReader(bytes.NewReader(text))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(inflater, maxInflated+1))
	}
	if err != nil || len(text) > maxInflated {
		return nil, true, errMalformed
	}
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
		case "EXIF":
			return c.tolerate(c.exif(data))
		case "XMP ":
			return c.edit([]region{data}, c.xmp)
		}
		return nil
	})
}
