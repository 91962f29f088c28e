package photo

import (
	"path"
	"slices"
	"strings"
)

// sniffSize is how many bytes identify a format. It covers five packets of an MPEG transport stream.
const sniffSize = 1024

// unsupportedSignatures start the formats of photos and videos that this package cannot clean.
var unsupportedSignatures = []string{
	"FUJIFILMCCD", "IIRO", "IIRS", "MMOR", "IIU\x00", "\x00MRM", "FOVb", "II\x1a\x00\x00\x00HEAP", // raw formats
	"II+\x00", "MM\x00+", // BigTIFF
	"\x00\x00\x00\x0cJXL ", "\x00\x00\x00\x0cjP  ", "\xff\x4f\xff\x51", "II\xbc\x01", // JPEG XL, 2000 and XR
	// Photoshop, GIMP, OpenEXR, BPG, MIFF, MNG and JNG
	"8BPS\x00", "gimp xcf ", "\x76\x2f\x31\x01", "BPG\xfb", "id=ImageMagick", "\x8aMNG\r\n", "\x8bJNG\r\n",
	"\x1a\x45\xdf\xa3",                     // Matroska and WebM
	"\x30\x26\xb2\x75\x8e\x66\xcf\x11",     // Windows Media
	"\x00\x00\x01\xba", "\x00\x00\x01\xb3", // MPEG program and video streams
	"FLV\x01", ".RMF\x00", "\x06\x0e\x2b\x34\x02\x05\x01\x01", // Flash, RealMedia and MXF
}

// mediaExtensions are those of photos and videos that can have metadata. Ambiguous ones, such as .ts, .mts
// and .raw, are left out: such files are recognized by their content.
var mediaExtensions = strings.Fields(`
	.jpg .jpeg .jpe .jfif .mpo .png .apng .gif .webp .heic .heif .hif .avif .tif .tiff .jxl .jp2 .j2k .jpx .jxr .psd .exr .insp
	.dng .cr2 .cr3 .crw .nef .nrw .arw .sr2 .srf .orf .raf .rw2 .rwl .pef .srw .x3f .3fr .fff .iiq .erf .kdc .dcr .mrw .gpr
	.mp4 .m4v .mov .qt .3gp .3g2 .mkv .webm .avi .wmv .asf .flv .f4v .mpg .mpeg .m2v .m2ts .m2t .vob .ogv .mxf .dv .rm .rmvb
	.miff .flif .pgf .dpx .lfp .pspimage .mie .wtv .lrv .insv .r3d .braw .h264 .h265 .hevc .mjpg .mjpeg`)

// hasAt reports whether data has one of the signatures at an offset.
func hasAt(data string, offset int, signatures ...string) bool {
	rest := data[min(offset, len(data)):]
	return slices.ContainsFunc(signatures, func(s string) bool { return strings.HasPrefix(rest, s) })
}

func hasMediaExtension(name string) bool {
	return slices.Contains(mediaExtensions, strings.ToLower(path.Ext(name)))
}

// isUnsupported reports whether head starts a photo or video that this package cannot clean.
func isUnsupported(head string) bool {
	isAVI := hasAt(head, 0, "RIFF") && hasAt(head, 8, "AVI ")
	isCanonRaw := hasAt(head, 4, "ftypcrx ")
	isOggVideo := hasAt(head, 0, "OggS") && strings.Contains(head, "\x80theora")
	isMPEG := isTransportStream(head, 0) || isTransportStream(head, 4) // camcorders add a timestamp
	return isAVI || isCanonRaw || isOggVideo || isMPEG || hasAt(head, 0, unsupportedSignatures...)
}

// isTransportStream reports whether head consists of MPEG packets, each after a prefix of the given size.
func isTransportStream(head string, prefix int) bool {
	const packetSize = 188
	packets := 0
	for at := prefix; at < len(head); at += prefix + packetSize {
		if head[at] != 'G' {
			return false
		}
		packets++
	}
	isText := !strings.Contains(head, "\x00")
	return packets >= 3 && !isText
}

// isOldQuickTime reports whether r, which starts with head, is a complete movie without an ftyp box.
func isOldQuickTime(r region, head string) bool {
	if !hasAt(head, 4, "moov", "mdat", "wide", "free", "skip", "pnot") {
		return false
	}
	movie, err := childBox(r, "moov")
	return err == nil && movie.size > 0
}

// isDamagedQuickTime reports whether head starts with a box of a movie, and is not text.
func isDamagedQuickTime(head string) bool {
	return hasAt(head, 4, "moov", "mdat", "wide", "pnot") && head[0] < '\t'
}
