package photo

import (
	"cmp"
	"regexp"
)

// locationField matches the description of a metadata track that records a location.
var locationField = regexp.MustCompile(`(?i)location|gps|gnss|nmea|camm`)

// checkTrack returns errMalformed if the samples of a track may record a location, given its media box.
// Action cameras write a route as sensor data, and drones and dashcams as subtitles.
func checkTrack(media region) error {
	handler, err := childBox(media, "hdlr")
	if err != nil {
		return err
	}
	content, err := handler.from(8).head(4)
	if err != nil {
		return err
	}
	formats, err := childBox(media, "minf", "stbl", "stsd")
	if err != nil {
		return err
	}
	return eachBox(formats.from(8), func(format box) error {
		switch {
		case hasAt(format.kind, 0, "jpeg", "mjpa", "mjpb"): // each frame can have EXIF
			return errMalformed
		case hasAt(content, 0, "vide", "soun", "pict", "auxv", "tmcd", "hint"):
			return nil
		case hasAt(format.kind, 0, "mebx", "mett"): // phones record their motion, and list the fields here
			fields, err := format.body.read(0, format.body.size)
			if err == nil && !locationField.Match(fields) {
				return nil
			}
			return cmp.Or(err, errMalformed)
		}
		return errMalformed
	})
}

// childBox returns the body of the box at a path of types, which is empty if there is none.
func childBox(r region, path ...string) (region, error) {
	for _, kind := range path {
		child := r.before(0)
		err := eachBox(r, func(b box) error {
			if b.kind == kind {
				child = b.body
			}
			return nil
		})
		if err != nil {
			return region{}, err
		}
		r = child
	}
	return r, nil
}
