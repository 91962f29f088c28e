package photo

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"strings"
)

// locationProperty matches the XMP properties that hold a location, under any namespace prefix: the GPS
// properties of EXIF, those that drones write, the place names that photo managers derive from them, and
// maker notes.
const locationProperty = `[\w.-]+:(?i:GPS\w*|\w*(?:Latitude|Longitude|Longtitude|Altitude)|` +
	`Lat|Long?|Lng|(?:Shot|Sub)?Location(?:Created|Shown|Name)?|City|(?:Province)?State|Country(?:Code|Name)?|\w*MakerNote)`

// The signatures of images in base64.
const (
	encodedJPEG = "/9j/"
	encodedPNG  = "iVBORw0KGgo"
)

var (
	locationAttribute = regexp.MustCompile(`\s` + locationProperty + `\s*=\s*(?:"[^"<]*"|'[^'<]*')`)
	locationElement   = regexp.MustCompile(`<(` + locationProperty + `)(?:\s[^<>]*|/)?>`)
	// encodedImage matches a value that starts with the signature of JPEG or PNG.
	encodedImage = regexp.MustCompile(`["'>]\s*((?:` + encodedJPEG + `|` + encodedPNG + `)[^"'<]*)`)
	base64Filler = strings.NewReplacer("&#xA;", "", "&#xa;", "", "&#10;", "", "&#xD;", "", " ", "", "\t", "", "=", "")
)

// xmp replaces the location properties of an XMP packet with spaces, which keeps it well-formed. Other
// properties must stay, because they describe HDR gain maps, panoramas and motion photos.
func (c *cleaner) xmp(r region) error {
	return c.edit([]region{r}, func(packet []byte) error {
		if bytes.Contains(packet, []byte("<\x00")) {
			return errMalformed // UTF-16 or UTF-32
		}
		if err := c.xmpProperties(packet); err != nil {
			return err
		}
		if err := c.xmpImages(r, packet); err != nil {
			return err
		}
		return checkMentions(packet)
	})
}

// xmpImages blanks each image in a packet that has a location of its own. Previews, depth maps and unedited
// originals are stored there in base64.
func (c *cleaner) xmpImages(r region, packet []byte) error {
	if indexOfAny(encodedJPEG, encodedPNG)(packet) < 0 { // much faster than the pattern
		return nil
	}
	for {
		match := encodedImage.FindSubmatchIndex(packet)
		if match == nil {
			return nil
		}
		text := packet[match[2]:match[3]]
		packet = packet[match[3]:]
		// The decoder returns what precedes an error, which includes the metadata of a truncated image.
		image, _ := base64.RawStdEncoding.AppendDecode(nil, []byte(base64Filler.Replace(string(text))))
		inner := cleaner{nesting: c.nesting}
		err := inner.nested(r.over(image), func(r region) error { return inner.file(r, "") })
		if err := inner.tolerate(err); err != nil {
			return err
		}
		if inner.incomplete || inner.removed > 0 {
			c.blank(text)
		}
	}
}

func (c *cleaner) xmpProperties(packet []byte) error {
	for rest := packet; ; {
		match := locationAttribute.FindIndex(rest)
		if match == nil {
			break
		}
		c.blank(rest[match[0]:match[1]])
		rest = rest[match[1]:]
	}
	for rest := packet; ; {
		match := locationElement.FindSubmatchIndex(rest)
		if match == nil {
			return nil
		}
		end := match[1]
		if !bytes.HasSuffix(rest[:end], []byte("/>")) {
			name := rest[match[2]:match[3]]
			_, closing, _ := bytes.Cut(rest[end:], append([]byte("</"), name...))
			_, after, ok := bytes.Cut(closing, []byte(">"))
			if !ok {
				return errMalformed
			}
			end = len(rest) - len(after)
		}
		c.blank(rest[match[0]:end])
		rest = rest[end:]
	}
}

func (c *cleaner) blank(text []byte) {
	c.removed++
	for i := range text {
		text[i] = ' '
	}
}
