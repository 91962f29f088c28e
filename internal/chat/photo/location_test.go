package photo

import (
	"encoding/binary"
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// A sample is a file before and after RemoveLocation.
type sample struct{ before, after string }

// located returns a sample for each place that can hold a location.
func located() map[string]sample {
	with := func(build func(exif, xmp string) string) sample {
		return sample{build(locatedEXIF, locatedXMP), build(cleanEXIF, cleanXMP)}
	}
	padded := func(kind, data string) sample {
		return sample{pngWith(kind, data), pngWith(pngPadding, zeros(len(data)))}
	}
	freed := func(kind string, build func(box string) string) sample {
		return sample{build(boxOf(kind, secret)), build(boxOf("free", zeros(len(secret))))}
	}
	android := func(tag string) string { return videoWith(boxOf("udta", tag, zeros(4))) }
	extended := extendedXMPPrefix + zeros(40)
	little := sampleEXIF(binary.LittleEndian, 1)
	samples := map[string]sample{
		"JPEG":          with(func(exif, xmp string) string { return jpegWith(exifPrefix+exif, xmpPrefix+xmp) }),
		"extended XMP":  with(func(_, xmp string) string { return jpegWith(extended+xmp[:25], extended+xmp[25:]) }),
		"appended JPEG": with(func(exif, xmp string) string { return jpegWith() + jpegWith(exifPrefix+exif, xmpPrefix+xmp) }),
		"across blocks": with(func(_, xmp string) string {
			return jpegWith() + zeros(searchBlock-len(jpegWith())-7) + jpegWith(xmpPrefix+xmp)
		}),
		"second block": with(func(exif, _ string) string {
			return jpegWith() + zeros(searchBlock-len(jpegWith())-6) + jpegWith(exifPrefix+exif)
		}),
		"motion photo":       freed("\xa9xyz", func(b string) string { return jpegWith() + android(b) }),
		"TIFF":               {little, little[:38] + zeros(30+len(secret)) + "camera"},
		"raw preview":        with(func(exif, _ string) string { return cleanEXIF + jpegWith(exifPrefix+exif) }),
		"TIFF XMP":           with(func(_, xmp string) string { return tiffWith(tagXMP, len(xmp), 26, 0) + xmp }),
		"second directory":   with(func(exif, _ string) string { return "MM\x00*" + be32(len(exif)) + exif[8:] + be16(0) + be32(8) }),
		"PNG EXIF":           with(func(exif, _ string) string { return pngWith("eXIf", exif) }),
		"PNG XMP":            with(func(_, xmp string) string { return pngWith("iTXt", "XML:com.adobe.xmp"+zeros(5)+xmp) }),
		"PNG compressed XMP": padded("iTXt", "XML:com.adobe.xmp\x00\x01\x00en\x00\x00"+deflated(locatedXMP)),
		"PNG EXIF profile":   padded("zTXt", "Raw profile type exif\x00\x00"+deflated(rawProfile(exifPrefix+locatedEXIF))),
		"PNG XMP profile":    padded("tEXt", "Raw profile type xmp\x00"+rawProfile(locatedXMP)),
		"PNG text":           padded("tEXt", "exif:GPSLatitude\x00"+secret),
		"WebP EXIF":          with(func(exif, _ string) string { return webpWith("EXIF", exif) }),
		"WebP XMP":           with(func(_, xmp string) string { return webpWith("XMP ", xmp) }),
		"HEIC":               with(heicWith),
		"HEIC motion photo":  freed("loci", func(b string) string { return heicWith(cleanEXIF, cleanXMP) + boxOf("mpvd", android(b)) }),
		"Samsung HEIC": freed("loci", func(b string) string {
			return heicWith(cleanEXIF, cleanXMP) + boxOf("sefd", samsungTrailer("MotionPhoto_Data", android(b)))
		}),
		"video XMP": with(func(_, xmp string) string { return android(boxOf("XMP_", xmp)) + boxOf("uuid", xmpUUID, xmp) }),
		"iPhone video": freed(be32(2), func(b string) string {
			keys := boxOf("keys", zeros(8), boxOf("mdta", "make"), boxOf("mdta", "com.apple.quicktime.location.ISO6709"))
			return videoWith(boxOf("meta", keys, boxOf("ilst", boxOf(be32(1), "Apple"), b)))
		}),
	}
	maps.Copy(samples, copiesInPhotos())
	maps.Copy(samples, copiesInVideos())
	return samples
}

// tiffWith returns a TIFF header and a directory with one entry of bytes, which together have 26 bytes.
func tiffWith(tag, count, offset, next int) string {
	return "MM\x00*" + be32(8) + be16(1) + be16(tag) + be16(1) + be32(count) + be32(offset) + be32(next)
}

func checkRemoval(t *testing.T, s sample, want Location) {
	t.Helper()
	file := memory(s.before)
	if got, err := RemoveLocation(file, int64(len(file)), ""); got != want || err != nil {
		t.Errorf("RemoveLocation = %d, %v; want %d", got, err, want)
	}
	if string(file) != s.after {
		t.Errorf("file = %.700q\nwant %.700q", file, s.after)
	}
}

func TestRemoveLocationChangesNothingElse(t *testing.T) {
	for name, s := range located() {
		t.Run(name, func(t *testing.T) {
			checkRemoval(t, s, LocationRemoved)
			checkRemoval(t, sample{s.after, s.after}, NoLocation)
		})
	}
}

func TestFilesWithoutLocation(t *testing.T) {
	for name, file := range map[string]string{
		"empty":             "",
		"text":              "notes: " + locatedXMP,
		"directory loop":    tiffWith(1, 1, 0, 8),
		"only GPS version":  tiffWith(tagGPS, 1, 26, 0) + tiffWith(tagGPSVersion, 4, 0x02020000, 0)[8:],
		"stray signatures":  jpegWithSegment(markerComment, "some text: ftyp, "+exifPrefix),
		"JPEG padding":      "\xff\xd8\xff\xff" + jpegWith()[2:],
		"damaged JPEG":      "\xff\xd8\xff" + zeros(maxReads+10),
		"PNG comment":       pngWith("tEXt", "Comment\x00taken with a Latitude 5420"),
		"largest PNG text":  pngWith("zTXt", "Comment\x00\x00"+deflated(zeros(maxInflated))) + zeros(maxInflated/2),
		"many PNG texts":    pngWith("IEND", "")[:33] + strings.Repeat(chunk("zTXt", "Title\x00\x00"+deflated("a")), 50),
		"color profile":     jpegWithSegment(0xe2, "ICC_PROFILE\x00colors"),
		"color transform":   jpegWithSegment(0xee, "Adobed\x00\x00\x00\x00\x00\x01"),
		"iPhone maker note": jpegWith(exifPrefix + tiffValue(tagMakerNote, appleMakerNote+"HDR headroom")),
		"zeros after JPEG":  jpegWith() + zeros(100),
		"cut-off JPEG":      jpegWith()[:len(jpegWith())-20],
		"video and motion":  videoWith(track("vide", "avc1", ""), track("meta", "mebx", "video-orientation")),
		"video title":       videoWith(boxOf("udta", boxOf("\xa9nam", "Holiday"))),
		"box to the end":    videoWith() + be32(0) + "mdat frames",
	} {
		t.Run(name, func(t *testing.T) { checkRemoval(t, sample{file, file}, NoLocation) })
	}
}

func TestLocationMayRemain(t *testing.T) {
	nested := ""
	for range maxBoxDepth {
		nested = boxOf("udta", nested)
	}
	heic := heicWith(cleanEXIF, cleanXMP)
	for name, file := range map[string]string{
		"damaged EXIF":       jpegWith(exifPrefix + locatedEXIF[:45]),
		"truncated JPEG":     jpegWith(exifPrefix + locatedEXIF)[:95],
		"unclosed XMP":       jpegWith(xmpPrefix + "<exif:GPSLatitude>" + secret),
		"UTF-16 XMP":         webpWith("XMP ", "<\x00?\x00x\x00"),
		"Fujifilm raw":       "FUJIFILMCCD-RAW 0201",
		"Canon raw":          boxOf("ftyp", "crx "),
		"GPS track":          videoWith(boxOf("trak", boxOf("mdia", boxOf("minf", boxOf("stbl", boxOf("stsd", zeros(8), boxOf("gpmd"))))))),
		"subtitles":          videoWith(track("sbtl", "tx3g", "")),
		"location track":     videoWith(track("meta", "mebx", "com.apple.quicktime.location.ISO6709")),
		"JPEG frames":        videoWith(track("vide", "jpeg", "")),
		"dashcam index":      videoWith(boxOf("gps ", secret)),
		"compressed movie":   videoWith(boxOf("cmov", secret)),
		"vendor box":         videoWith() + boxOf("uuid", zeros(16), secret),
		"video comment":      videoWith(boxOf("udta", boxOf("\xa9cmt", "+48.8583+002.2944/"))),
		"raw maker note":     tiffValue(tagMakerNote, "Nikon\x00"+secret),
		"GeoTIFF":            tiffValue(tagGeoTiePoint, secret),
		"JPEG comment":       jpegWithSegment(markerComment, "48.85837 N, 2.29448 E"),
		"EXIF comment":       jpegWith(exifPrefix + tiffValue(0x9286, "L\x00o\x00n\x00g\x00i\x00t\x00u\x00d\x00e\x00 \x002\x00")),
		"XMP keyword":        jpegWith(xmpPrefix + "<rdf:li>geo:lon=2.29</rdf:li>"),
		"PNG comment":        pngWith("zTXt", "Comment\x00\x00"+deflated(locatedXMP)),
		"credentials":        pngWith("caBX", "stds.exif exif:GPSLatitude"+secret),
		"unknown WebP chunk": webpWith("vndr", locatedXMP),
		"damaged IPTC":       tiffValue(tagIPTC, dataset(90, secret)[:20]),
		"damaged resource":   tiffValue(tagPhotoshop, resource(resourceEXIF, "damaged!")),
		"deep boxes":         videoWith(nested),
		"many boxes":         videoWith(strings.Repeat(boxOf("free"), maxReads)),
		"short box":          videoWith(be32(7) + "free"),
		"large XMP":          webpWith("XMP ", zeros(maxMetadata)),
		"compression bomb":   pngWith("zTXt", "XML:com.adobe.xmp\x00\x00"+deflated(zeros(maxInflated+1))) + zeros(maxInflated/2),
		"no item location":   strings.Replace(heic, "iloc", "none", 1),
		"unlisted item":      strings.Replace(heic, "\x44\x40\x00\x03", "\x44\x40\x00\x02", 1),
		"compressed item":    strings.Replace(heic, "XMP\x00application/rdf+xml\x00", "\x00application/rdf+xml\x00gz\x00", 1),
	} {
		t.Run(name, func(t *testing.T) { checkRemoval(t, sample{file, file}, LocationMayRemain) })
	}
	t.Run("damage does not protect the next block", func(t *testing.T) {
		build := func(xmp string) string { return jpegWith(exifPrefix+"damaged!", xmpPrefix+xmp) }
		checkRemoval(t, sample{build(locatedXMP), build(cleanXMP)}, LocationMayRemain)
	})
}

func TestXMPProperties(t *testing.T) {
	for _, property := range []string{
		` drone-dji:GpsLongtitude = '2.29'`,
		"\ndrone-dji:AbsoluteAltitude=\"35\"",
		`<exif:GPSLongitude>2,17.67E</exif:GPSLongitude >`,
		`<photoshop:City/>`,
		`<e:LocationShown rdf:parseType="Resource"><e:Name>Home</e:Name></e:LocationShown>`,
	} {
		build := func(p string) string { return webpWith("XMP ", "<a"+p+` b:CityLights="1"><c:Statement/>`+p) }
		checkRemoval(t, sample{build(property), build(strings.Repeat(" ", len(property)))}, LocationRemoved)
	}
}

func TestRemoveLocationReportsWriteErrors(t *testing.T) {
	for name, s := range located() {
		got, err := RemoveLocation(readOnly{strings.NewReader(s.before)}, int64(len(s.before)), "")
		if got != LocationMayRemain || !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("%s: RemoveLocation = %d, %v", name, got, err)
		}
	}
}

func TestMayHaveLocation(t *testing.T) {
	for name, s := range located() {
		if !MayHaveLocation(strings.NewReader(s.before), int64(len(s.before)), "") {
			t.Errorf("%s: the location is not reported", name)
		}
		if MayHaveLocation(strings.NewReader(s.after), int64(len(s.after)), "") {
			t.Errorf("%s: the cleaned file is reported", name)
		}
	}
}

func FuzzRemoveLocation(f *testing.F) {
	for _, s := range located() {
		if len(s.before) < 4096 {
			f.Add(s.before)
		}
	}
	f.Fuzz(func(t *testing.T, before string) {
		file := memory(before)
		result, err := RemoveLocation(file, int64(len(file)), "")
		check.NoError(t, err)
		if result == NoLocation && string(file) != before {
			t.Fatal("a file without a location has changed")
		}
		for _, format := range []string{"jpeg", "png", "webp"} {
			readTraits(region{budget: newBudget(int64(len(file)))}.over(file), format)
		}
	})
}
