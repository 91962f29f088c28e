package photo

import (
	"encoding/base64"
	"strings"
	"testing"
)

func jpegWithSegment(marker byte, bodies ...string) string {
	file := "\xff\xd8"
	for _, body := range bodies {
		file += segment(marker, body)
	}
	return file + jpegWith()[2:]
}

// tiffValue returns a TIFF structure with one entry, followed by its value.
func tiffValue(tag int, value string) string { return tiffWith(tag, len(value), 26, 0) + value }

func dataset(number byte, value string) string {
	return string([]byte{datasetMarker, applicationRecord, number}) + be16(len(value)) + value
}

func resource(id int, data string) string {
	return resourceSignature + be16(id) + zeros(2) + be32(len(data)) + data + zeros(len(data)%2)
}

func samsungTrailer(name, data string) string {
	block := zeros(4) + le32(len(name)) + name + data
	index := samsungIndex + le32(107) + le32(1) + zeros(4) + le32(len(block)) + le32(len(block))
	return block + index + le32(len(index)) + samsungEnd
}

func track(handler, format, description string) string {
	formats := boxOf("stsd", zeros(8), boxOf(format, description))
	return boxOf("trak", boxOf("mdia", boxOf("hdlr", zeros(8), handler), boxOf("minf", boxOf("stbl", formats))))
}

// replaced returns the files that build makes from two values.
func replaced(before, after string, build func(string) string) sample {
	return sample{build(before), build(after)}
}

func erased(build func(string) string) sample { return replaced(secret, zeros(len(secret)), build) }

func blanked(text string, build func(string) string) sample {
	return replaced(text, strings.Repeat(" ", len(text)), build)
}

// copiesInPhotos returns a sample for each place where a photo can have a second copy of its location.
func copiesInPhotos() map[string]sample {
	const markerApp13 = 0xed
	exif := func(build func(string) string) sample { return replaced(locatedEXIF, cleanEXIF, build) }
	xmp := func(build func(string) string) sample { return replaced(locatedXMP, cleanXMP, build) }
	iptc := func(city string) string { return dataset(120, "a caption") + dataset(90, city) }
	resources := func(id int, data string) string {
		return jpegWithSegment(markerApp13, photoshopPrefix+resource(1, "odd")+resource(id, data))
	}
	extended := func(offset int, text string) string { return extendedXMPPrefix + zeros(36) + be32(offset) + text }
	padded := func(kind, data string) sample {
		return sample{pngWith(kind, data), pngWith(pngPadding, zeros(len(data)))}
	}
	image := jpegWith()
	encoded := base64.StdEncoding.EncodeToString([]byte(jpegWith(exifPrefix + locatedEXIF)))
	return map[string]sample{
		"two EXIF blocks": exif(func(e string) string { return jpegWith(exifPrefix+e, exifPrefix+e) }),
		"sub-directory": exif(func(e string) string {
			return "MM\x00*" + be32(len(e)) + e[8:] + be16(1) + be16(tagSubIFDs) + be16(4) + be32(1) + be32(8) + be32(0)
		}),
		"WebP thumbnail":   exif(func(e string) string { return webpWith("EXIF", cleanEXIF+jpegWith(exifPrefix+e)) }),
		"WebP frame":       exif(func(e string) string { return webpWith("ANMF", zeros(16)+"EXIF"+le32(len(e))+e) }),
		"PNG thumbnail":    exif(func(e string) string { return pngWith("eXIf", cleanEXIF+jpegWith(exifPrefix+e)) }),
		"HEIC thumbnail":   exif(func(e string) string { return heicWith(cleanEXIF+jpegWith(exifPrefix+e), cleanXMP) }),
		"Photoshop EXIF":   exif(func(e string) string { return resources(resourceEXIF, e) }),
		"Photoshop XMP":    xmp(func(x string) string { return resources(resourceXMP, x) }),
		"appended XMP":     xmp(func(x string) string { return image + jpegWith(extended(0, x)) }),
		"XMP out of order": xmp(func(x string) string { return jpegWith(extended(25, x[25:]), extended(0, x[:25])) }),
		"image in XMP": blanked(encoded[:40]+"&#xA;"+encoded[40:], func(text string) string {
			return jpegWith(xmpPrefix + `<x GImage:Data="` + text + `"/>`)
		}),
		"IPTC":          blanked(secret, func(city string) string { return resources(resourceIPTC, iptc(city)) }),
		"appended IPTC": blanked(secret, func(city string) string { return image + resources(resourceIPTC, iptc(city)) }),
		"TIFF IPTC":     blanked(secret, func(city string) string { return tiffValue(tagIPTC, iptc(city)) }),
		"split IPTC": blanked(secret, func(city string) string {
			all := resource(1, zeros(fullSegment-50)) + resource(resourceIPTC, iptc(city))
			return jpegWithSegment(markerApp13, photoshopPrefix+all[:fullSegment], photoshopPrefix+all[fullSegment:])
		}),
		"maker note":      erased(func(s string) string { return jpegWith(exifPrefix + tiffValue(tagMakerNote, s)) }),
		"vendor segment":  erased(func(s string) string { return jpegWithSegment(0xe6, s) }),
		"after the scan":  erased(func(s string) string { return image[:len(image)-2] + segment(0xe6, s) + "\xff\xd9" }),
		"JPEG trailer":    erased(func(s string) string { return image + s + image + s + videoWith() + s }),
		"Samsung country": erased(func(s string) string { return image + s + samsungTrailer("MCC_Data", s) }),
		"PNG trailer":     erased(func(s string) string { return pngWith("tIME", zeros(7)) + s }),
		"PNG IPTC":        padded("zTXt", "Raw profile type iptc\x00\x00"+deflated(rawProfile(iptc(secret)))),
		"PNG resources":   padded("tEXt", "Raw profile type 8bim\x00"+rawProfile(resource(resourceIPTC, iptc(secret)))),
		"PNG XMP segment": padded("tEXt", "Raw profile type APP1\x00"+rawProfile(xmpPrefix+locatedXMP)),
		"PNG keyword":     padded("tEXt", "Location\x00"+secret),
		"PNG zxIf":        padded("zxIf", zeros(5)+deflated(locatedEXIF)),
	}
}

// copiesInVideos is like copiesInPhotos for videos.
func copiesInVideos() map[string]sample {
	freed := func(kind, body string, build func(box string) string) sample {
		return replaced(boxOf(kind, body), boxOf("free", zeros(len(body))), build)
	}
	userData := func(box string) string { return videoWith(boxOf("udta", box)) }
	tags := func(box string) string { return userData(boxOf("meta", zeros(4), boxOf("ilst", box))) }
	return map[string]sample{
		"old QuickTime": freed("\xa9xyz", secret, func(b string) string {
			return boxOf("wide") + boxOf("mdat", "frames") + boxOf("moov", boxOf("udta", b))
		}),
		"Samsung motion photo": freed("\xa9xyz", secret, func(b string) string {
			return jpegWith() + samsungTrailer("MotionPhoto_Data", userData(b))
		}),
		"vendor's user data": freed("NCDT", secret, userData),
		"named tag":          freed("----", boxOf("name", zeros(4), "GPSCoordinates")+boxOf("data", secret), tags),
		"outdated metadata":  erased(func(s string) string { return videoWith() + boxOf("free", s) }),
		"cover image": replaced(locatedEXIF, cleanEXIF, func(e string) string {
			return tags(boxOf("covr", boxOf("data", zeros(8), jpegWith(exifPrefix+e))))
		}),
	}
}

func TestMetadataThatContainsItselfIsReported(t *testing.T) {
	file := cleanEXIF
	for range maxNesting {
		file = tiffValue(tagPhotoshop, resource(resourceEXIF, file))
	}
	checkRemoval(t, sample{file, file}, LocationMayRemain)
}
