package photo

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"image"
	"image/gif"
	"image/jpeg"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func thumbnailOf(t *testing.T, file string) image.Image {
	t.Helper()
	data, err := Thumbnail(t.Context(), strings.NewReader(file), int64(len(file)))
	check.NoError(t, err)
	if len(data) > MaxThumbnail || bytes.Contains(data, []byte(secret)) {
		t.Fatalf("the thumbnail has %d bytes, or the location", len(data))
	}
	m, err := jpeg.Decode(bytes.NewReader(data))
	check.NoError(t, err)
	return m
}

// quarters returns the color of each quarter in reading order: Red, Blue, White or blacK.
func quarters(m image.Image) string {
	var colors []byte
	for _, p := range []image.Point{{1, 1}, {3, 1}, {1, 3}, {3, 3}} {
		r, _, b, _ := m.At(p.X*m.Bounds().Dx()/4, p.Y*m.Bounds().Dy()/4).RGBA()
		colors = append(colors, "KBRW"[r>>15<<1|b>>15])
	}
	return string(colors)
}

func TestThumbnailIsUpright(t *testing.T) {
	for orientation, want := range []string{"RBWW", "RBWW", "BRWW", "WWBR", "WWRB", "RWBW", "WRWB", "WBWR", "BWRW", "RBWW"} {
		exif := sampleEXIF(binary.LittleEndian, uint16(orientation))
		for _, file := range []string{jpegWith(exifPrefix+exif, xmpPrefix), pngWith("eXIf", exif)} {
			if got := quarters(thumbnailOf(t, file)); got != want {
				t.Errorf("orientation %d: quarters = %s, want %s", orientation, got, want)
			}
		}
	}
}

func TestThumbnailSizes(t *testing.T) {
	var animation bytes.Buffer
	gif.Encode(&animation, corners(20, 10), nil)
	for name, c := range map[string]struct {
		file     string
		size     image.Point
		quarters string
	}{
		"wide":        {encodePNG(corners(1200, 100)), image.Pt(480, 40), "RBWW"},
		"tall":        {encodePNG(corners(100, 600)), image.Pt(80, 480), "RBWW"},
		"line":        {encodePNG(image.NewGray(image.Rect(0, 0, 2000, 1))), image.Pt(480, 1), "KKKK"},
		"transparent": {encodePNG(image.NewNRGBA(image.Rect(0, 0, 8, 8))), image.Pt(8, 8), "WWWW"},
		"GIF":         {animation.String(), image.Pt(20, 10), "RBWW"},
		"turned WebP": {webpWith("EXIF", locatedEXIF), image.Pt(1, 2), "KKKK"},
	} {
		if m := thumbnailOf(t, c.file); m.Bounds().Size() != c.size || quarters(m) != c.quarters {
			t.Errorf("%s: size %v, quarters %s", name, m.Bounds().Size(), quarters(m))
		}
	}
}

func TestThumbnailOfNoiseFitsTheLimit(t *testing.T) {
	noise := image.NewGray(image.Rect(0, 0, ThumbnailEdge, ThumbnailEdge))
	rand.NewChaCha8([32]byte{}).Read(noise.Pix)
	thumbnailOf(t, encodePNG(noise))
}

func TestNoThumbnail(t *testing.T) {
	// These files end after their header, so one that passes the memory limit fails in the decoder.
	pngHeader := func(depth byte, height int) string {
		return pngSignature + chunk("IHDR", be32(8192)+be32(height)+string([]byte{depth, 0, 0, 0, 0}))
	}
	jpegHeader := func(marker byte, height int) string {
		return "\xff\xd8" + segment(marker, "\x08"+be16(height)+be16(8192)+"\x03\x01\x11\x00\x02\x11\x00\x03\x11\x00") + segment(markerScan, "")
	}
	progressive := strings.Replace(jpegWith(strings.Repeat("\xff\xda", maxScans)), "\xff\xc0", "\xff\xc2", 1)
	for i, c := range []struct{ file, reason string }{
		{"plain text", "unknown format"},
		{pngHeader(8, 6144), "unexpected EOF"},
		{pngHeader(8, 6145), "memory limit"},
		{pngHeader(16, 3072), "unexpected EOF"},
		{pngHeader(16, 3073), "memory limit"},
		{jpegHeader(markerBaseline, 16384), "SOS"},
		{jpegHeader(markerBaseline, 16385), "memory limit"},
		{jpegHeader(markerProgressive, 3276), "SOS"},
		{jpegHeader(markerProgressive, 3277), "memory limit"},
		{"\xff\xd8\xff\x00\xff\xd0\xff\xff\xd7" + jpegHeader(markerBaseline, 16384)[2:], "SOS"},
		{progressive, "more than 200 scans"},
	} {
		_, err := Thumbnail(t.Context(), strings.NewReader(c.file), MaxSource) // enough for any number of pixels
		if !errors.Is(err, ErrNoThumbnail) || !strings.Contains(err.Error(), c.reason) {
			t.Errorf("case %d: error = %v, want %q", i, err, c.reason)
		}
	}
	if _, err := Thumbnail(t.Context(), strings.NewReader(jpegWith()), MaxSource); err != nil {
		t.Errorf("at the size limit: %v", err)
	}
	if _, err := Thumbnail(t.Context(), strings.NewReader(jpegWith()), MaxSource+1); !errors.Is(err, ErrNoThumbnail) {
		t.Errorf("over the size limit: %v", err)
	}
}

func TestTemporaryErrorsAreNotPermanent(t *testing.T) {
	closed, err := os.Open("doc.go")
	check.NoError(t, err)
	closed.Close()
	if _, err := Thumbnail(t.Context(), closed, 100); !errors.Is(err, os.ErrClosed) || errors.Is(err, ErrNoThumbnail) {
		t.Errorf("read error = %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Thumbnail(ctx, strings.NewReader(jpegWith()), 1000); err != context.Canceled {
		t.Errorf("error after cancel = %v", err)
	}
}
