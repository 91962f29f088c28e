package photo

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"slices"
	"strings"
)

const (
	// searchBlock is how many bytes find checks at a time.
	searchBlock = 16 << 10
	// maxSignature limits the length of what find can look for, in bytes.
	maxSignature = 64
	// fullSegment is the size from which a JPEG segment probably continues in the next one.
	fullSegment = 65_000
)

var (
	// coordinateWords are lowercase signs of coordinates in text, XML, JSON, CBOR and NMEA.
	coordinateWords = []string{"longitude", "gpslat", "gpslon", "gpscoord", "gpspos", "geo:lon", "iso6709", "$gprmc", "$gnrmc", "$gpgga", "$gngga"}
	// coordinatePair matches the middle of an ISO 6709 position, or of a decimal latitude and longitude.
	coordinatePair = regexp.MustCompile(`\.\d{3,}[+-]\d{3}\.\d{3}|\.\d{4,}[^\w.]{0,3}[NS]\W{1,3}\d{1,3}\.\d{4,}[^\w.]{0,3}[EW]`)
	// locationName matches the name of a tag that contains a location, such as exif:GPSLatitude.
	locationName = regexp.MustCompile(`(?i)(?:^|[^a-z])(?:gps|(?:sub)?location|latitude|longitude|coordinates|makernote|(?:city|country)$)`)
)

func isLocationName(name string) bool { return locationName.MatchString(name) }

// find returns the offset of the first match in r, or the size of r if there is none. index returns the
// position of the first match in a block, or -1.
func (r region) find(index func(block []byte) int) (int64, error) {
	buffer := make([]byte, min(r.size, searchBlock+maxSignature))
	for start := int64(0); start < r.size; start += searchBlock {
		block := buffer[:min(int64(len(buffer)), r.size-start)]
		r.budget.searched -= int64(len(block))
		if r.budget.searched < 0 {
			return 0, errMalformed
		}
		if n, err := r.file.ReadAt(block, r.start+start); n < len(block) {
			return 0, err
		}
		if i := index(block); 0 <= i && i < searchBlock {
			return start + int64(i), nil
		}
	}
	return r.size, nil
}

func indexNonZero(block []byte) int {
	return slices.IndexFunc(block, func(b byte) bool { return b != 0 })
}

// indexOfAny returns a function for find that looks for any of the signatures.
func indexOfAny(signatures ...string) func([]byte) int {
	return func(block []byte) int {
		first := -1
		for _, signature := range signatures {
			i := bytes.Index(block, []byte(signature))
			isEarliest := first < 0 || i < first
			if i >= 0 && isEarliest {
				first = i
			}
		}
		return first
	}
}

// inspect handles data of an unknown structure that must be kept. It cleans the images in it, and returns
// errMalformed if it mentions coordinates.
func (c *cleaner) inspect(r region) error {
	if err := c.embedded(r); err != nil {
		return err
	}
	data, err := r.read(0, r.size)
	if err != nil {
		return err
	}
	return checkMentions(data)
}

// checkMentions returns errMalformed if data mentions coordinates, in ASCII or UTF-16.
func checkMentions(data []byte) error {
	text := bytes.ReplaceAll(data, []byte{0}, nil)
	if coordinatePair.Match(text) || indexOfAny(coordinateWords...)(bytes.ToLower(text)) >= 0 {
		return errMalformed
	}
	return nil
}

// embedded cleans the metadata of every JPEG image and video in r. It searches for their signatures, because
// each vendor has its own index for previews. The signatures are long enough not to occur by chance.
func (c *cleaner) embedded(r region) error {
	index := indexOfAny(exifPrefix, xmpPrefix, photoshopPrefix+resourceSignature, "ftyp")
	for offset := int64(4); ; offset++ { // each signature follows a header of four bytes
		skipped, err := r.from(offset).find(index)
		offset += skipped
		if err != nil || offset >= r.size {
			return err
		}
		if err := c.tolerate(c.nested(r.from(offset-4), c.embeddedAt)); err != nil {
			return err
		}
	}
}

// embeddedAt cleans the JPEG segment or the video at the start of r, if there is one.
func (c *cleaner) embeddedAt(r region) error {
	head, err := r.head(8)
	switch {
	case err != nil:
		return err
	case startsVideo(head):
		_, err := c.appendedVideo(r)
		return err
	case head[0] != 0xff || head[1] < markerApp0:
		return nil
	}
	body, err := r.part(4, int64(binary.BigEndian.Uint16([]byte(head[2:])))-2)
	switch {
	case err != nil:
		return err
	case strings.HasPrefix(exifPrefix, head[4:]):
		return c.exif(body)
	case strings.HasPrefix(xmpPrefix, head[4:]):
		return c.xmp(body)
	case strings.HasPrefix(photoshopPrefix, head[4:]) && body.size < fullSegment:
		return c.photoshop(body.from(int64(len(photoshopPrefix))))
	}
	return nil
}
