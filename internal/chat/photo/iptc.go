package photo

import (
	"bytes"
	"encoding/binary"
	"slices"
)

const (
	// resourceSignature starts each of Photoshop's image resources.
	resourceSignature = "8BIM"

	resourceIPTC      = 0x0404
	resourceEXIF      = 0x0422
	resourceOtherEXIF = 0x0423
	resourceXMP       = 0x0424

	// datasetMarker starts each IPTC dataset. Its record, its number and its size follow.
	datasetMarker     = 0x1c
	datasetHeaderSize = 5
	applicationRecord = 2
)

// placeDatasets are the datasets of the application record that name a place: the code and the name of the
// content's location, the city, the sublocation, the state, and the code and the name of the country.
var placeDatasets = []byte{26, 27, 90, 92, 95, 100, 101}

// photoshop cleans a list of image resources. Each has a signature, an ID, a name, a size and data.
func (c *cleaner) photoshop(r region) error {
	for r.size > 0 {
		header, err := r.head(7)
		if err != nil {
			return err
		}
		if len(header) < 7 || header[:4] != resourceSignature {
			return c.erase(r)
		}
		r = r.from(6 + (int64(header[6])+2)&^1) // the name and the data are padded to even sizes
		size, err := r.read(0, 4)
		if err != nil {
			return err
		}
		data, err := r.part(4, int64(binary.BigEndian.Uint32(size)))
		if err != nil {
			return err
		}
		clean := c.inspect
		switch binary.BigEndian.Uint16([]byte(header[4:])) {
		case resourceIPTC:
			clean = c.iptc
		case resourceEXIF, resourceOtherEXIF:
			clean = c.exifBlock
		case resourceXMP:
			clean = c.xmp
		}
		if err := c.tolerate(c.nested(data, clean)); err != nil {
			return err
		}
		r = r.from(4 + data.size + data.size%2)
	}
	return nil
}

// iptc replaces the place names in IPTC datasets with spaces. It also accepts Photoshop's resources, which
// some programs store under the same name.
func (c *cleaner) iptc(r region) error {
	head, err := r.head(int64(len(photoshopPrefix)))
	switch {
	case err != nil:
		return err
	case head == photoshopPrefix:
		return c.photoshop(r.from(int64(len(photoshopPrefix))))
	case hasAt(head, 0, resourceSignature):
		return c.photoshop(r)
	}
	return c.edit([]region{r}, func(all []byte) error {
		rest := all
		for len(rest) >= datasetHeaderSize && rest[0] == datasetMarker {
			size := int(binary.BigEndian.Uint16(rest[3:]))
			isExtended := size >= 0x8000 // the size is stored in the following bytes
			if isExtended || datasetHeaderSize+size > len(rest) {
				return errMalformed
			}
			value := rest[datasetHeaderSize:][:size]
			isPlace := rest[1] == applicationRecord && slices.Contains(placeDatasets, rest[2])
			if isPlace && len(bytes.TrimSpace(value)) > 0 {
				c.blank(value)
			}
			rest = rest[datasetHeaderSize+size:]
		}
		if indexNonZero(rest) >= 0 {
			return errMalformed
		}
		return c.inspect(r.over(all))
	})
}
