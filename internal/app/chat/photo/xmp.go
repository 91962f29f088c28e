package photo

import (
	"bytes"
	"regexp"
)

// locationProperty matches the XMP properties that hold a location, under any namespace prefix: the GPS
// properties of EXIF, those that drones write, and the place names that photo managers derive from them.
const locationProperty = `[\w.-]+:(?i:GPS\w*|\w*(?:Latitude|Longitude|Longtitude|Altitude)|` +
	`Location(?:Created|Shown)?|Sublocation|City|State|Country|CountryCode)`

var (
	locationAttribute = regexp.MustCompile(`\s` + locationProperty + `\s*=\s*(?:"[^"<]*"|'[^'<]*')`)
	locationElement   = regexp.MustCompile(`<(` + locationProperty + `)(?:\s[^<>]*|/)?>`)
)

// xmp replaces the location properties of an XMP packet with spaces, which keeps it well-formed. Other
// properties must stay, because they describe HDR gain maps, panoramas and motion photos.
func (c *cleaner) xmp(packet []byte) error {
	if bytes.Contains(packet, []byte("<\x00?\x00")) {
		return errMalformed // UTF-16
	}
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
