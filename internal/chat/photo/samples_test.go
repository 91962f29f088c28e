package photo

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"strings"
)

// secret stands for the coordinates in every sample. It has the size of three rational numbers.
const secret = "SECRET-LATITUDE-48.85837"

func be16(n int) string { return string(binary.BigEndian.AppendUint16(nil, uint16(n))) }
func be32(n int) string { return string(binary.BigEndian.AppendUint32(nil, uint32(n))) }
func le32(n int) string { return string(binary.LittleEndian.AppendUint32(nil, uint32(n))) }

func zeros(n int) string { return strings.Repeat("\x00", n) }

// sampleEXIF returns an EXIF block with an orientation and a GPS directory, which is at offset 38.
func sampleEXIF(order binary.AppendByteOrder, orientation uint16) string {
	b := []byte("MM\x00*")
	if order == binary.LittleEndian {
		b = []byte("II*\x00")
	}
	field := func(tag, kind uint16, count uint32) {
		b = order.AppendUint32(order.AppendUint16(order.AppendUint16(b, tag), kind), count)
	}
	b = order.AppendUint16(order.AppendUint32(b, 8), 2)
	field(tagOrientation, 3, 1)
	b = order.AppendUint16(order.AppendUint16(b, orientation), 0)
	field(tagGPS, 4, 1)
	b = order.AppendUint32(order.AppendUint32(b, 38), 0)
	b = order.AppendUint16(b, 2)
	field(1, 2, 4)
	b = append(b, "N\x00\x00\x00"...)
	field(2, 5, 3)
	b = order.AppendUint32(order.AppendUint32(b, 68), 0)
	return string(b) + secret + "camera"
}

var (
	locatedEXIF = sampleEXIF(binary.BigEndian, 6)
	cleanEXIF   = locatedEXIF[:38] + zeros(30+len(secret)) + "camera"

	locatedXMP = `<x a:Rating="5" exif:GPSLatitude="` + secret + `"/>`
	cleanXMP   = `<x a:Rating="5"` + strings.Repeat(" ", 20+len(secret)) + `/>`
)

// corners returns a white image whose top left quarter is red and whose top right quarter is blue.
func corners(width, height int) *image.RGBA {
	m := image.NewRGBA(image.Rect(0, 0, width, height))
	for y := range height {
		for x := range width {
			switch {
			case y >= height/2:
				m.Set(x, y, color.White)
			case x < width/2:
				m.Set(x, y, color.RGBA{R: 255, A: 255})
			default:
				m.Set(x, y, color.RGBA{B: 255, A: 255})
			}
		}
	}
	return m
}

func segment(marker byte, body string) string {
	return string([]byte{0xff, marker}) + be16(len(body)+2) + body
}

func jpegWith(app1 ...string) string {
	var b bytes.Buffer
	jpeg.Encode(&b, corners(64, 32), nil)
	file := "\xff\xd8"
	for _, body := range app1 {
		file += segment(markerApp1, body)
	}
	return file + b.String()[2:]
}

func chunk(kind, data string) string {
	return be32(len(data)) + kind + data + be32(int(crc32.ChecksumIEEE([]byte(kind+data))))
}

func encodePNG(m image.Image) string {
	var b bytes.Buffer
	png.Encode(&b, m)
	return b.String()
}

func pngWith(kind, data string) string {
	file := encodePNG(corners(64, 32))
	return file[:33] + chunk(kind, data) + file[33:]
}

func deflated(text string) string {
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()
	return b.String()
}

func rawProfile(data string) string {
	return fmt.Sprintf("\nexif\n%8d\n%x\n%x\n", len(data), data[:9], data[9:])
}

// webpWith returns a lossless image of 2 × 1 black pixels with one more chunk.
func webpWith(kind, data string) string {
	riff := func(kind, data string) string { return kind + le32(len(data)) + data + zeros(len(data)%2) }
	return riff("RIFF", "WEBP"+riff("VP8L", "\x2f\x01\x00\x00\x00\x88\x88\xfe\x07")+riff(kind, data))
}

func boxOf(kind string, body ...string) string {
	all := strings.Join(body, "")
	return be32(8+len(all)) + kind + all
}

func videoWith(movie ...string) string {
	const largeData = "\x00\x00\x00\x01mdat\x00\x00\x00\x00\x00\x00\x00\x16frames"
	return boxOf("ftyp", "isom", zeros(4)) + largeData + boxOf("moov", movie...)
}

// heicWith returns an image whose EXIF item has two extents in the file, and whose XMP item is in the meta box.
func heicWith(exif, xmp string) string {
	exif = be32(len(exifPrefix)) + exifPrefix + exif
	info := boxOf("iinf", zeros(4), be16(3),
		boxOf("infe", "\x02\x00\x00\x00", be16(1), be16(0), "hvc1\x00"),
		boxOf("infe", "\x02\x00\x00\x00", be16(2), be16(0), "Exif\x00"),
		boxOf("infe", "\x03\x00\x00\x00", be32(3), be16(0), "mimeXMP\x00application/rdf+xml\x00"))
	locations := boxOf("iloc", "\x01\x00\x00\x00\x44\x40", be16(3),
		be16(1), be16(0), be16(0), be32(0), be16(1), be32(24+90), be32(6),
		be16(2), be16(0), be16(0), be32(24), be16(2), be32(0), be32(90), be32(96), be32(len(exif)-90),
		be16(3), be16(1), be16(0), be32(0), be16(1), be32(0), be32(len(xmp)))
	return boxOf("ftyp", "heic", zeros(4)) + boxOf("mdat", exif[:90], "pixels", exif[90:]) +
		boxOf("meta", zeros(4), info, locations, boxOf("idat", xmp))
}
