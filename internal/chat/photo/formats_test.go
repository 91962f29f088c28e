package photo

import (
	"bytes"
	"image"
	"image/color"
	"image/gif"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func animation(t *testing.T) string {
	frame := image.NewPaletted(image.Rect(0, 0, 2, 2), color.Palette{color.Black, color.White})
	var b bytes.Buffer
	check.NoError(t, gif.EncodeAll(&b, &gif.GIF{Image: []*image.Paletted{frame, frame}, Delay: []int{5, 5}}))
	return b.String()
}

func TestOtherPhotosAndVideosAreReported(t *testing.T) {
	plain := animation(t)
	frames := strings.TrimSuffix(plain, ";")
	for _, c := range []struct {
		name, content string
		want          Location
	}{
		{"WebM", "\x1a\x45\xdf\xa3", LocationMayRemain},
		{"AVI", "RIFF\x00\x00\x00\x00AVI LIST", LocationMayRemain},
		{"transport stream", strings.Repeat("G"+zeros(187), 9), LocationMayRemain},
		{"camcorder", strings.Repeat(zeros(4)+"G"+zeros(187), 9), LocationMayRemain},
		{"cut-off QuickTime", be32(1000) + "mdat frames", LocationMayRemain},
		{"JPEG XL", "\x00\x00\x00\x0cJXL \r\n", LocationMayRemain},
		{"trip/clip.R3D", "unknown content", LocationMayRemain},
		{"damaged.jpg", "unknown content", LocationMayRemain},
		{"GIF with XMP", frames + "!\xff\x0bXMP DataXMP\x01x\x00;", LocationMayRemain},
		{"GIF with a comment", frames + "!\xfe\x01x\x00;", LocationMayRemain},
		{"GIF with a trailer", plain + secret, LocationMayRemain},
		{"cut-off GIF", frames, LocationMayRemain},
		{"plain.gif", plain, NoLocation},
		{"misnamed.webm", jpegWith(), NoLocation},
		{"empty.mp4", "", NoLocation},
		{"icon.bmp", "BM" + zeros(60), NoLocation},
		{"sound.wav", "RIFF\x00\x00\x00\x00WAVEfmt ", NoLocation},
		{"source.ts", strings.Repeat("G", 2000), NoLocation},
		{"notes.txt", "The wide world", NoLocation},
		{"table.bin", boxOf("free", "not a movie"), NoLocation},
	} {
		file := memory(c.content)
		if got, err := RemoveLocation(file, int64(len(file)), c.name); got != c.want || err != nil {
			t.Errorf("%s: RemoveLocation = %d, %v; want %d", c.name, got, err, c.want)
		}
		if string(file) != c.content {
			t.Errorf("%s has changed", c.name)
		}
	}
}

func TestSidecarIsCleaned(t *testing.T) {
	file := memory(locatedXMP)
	got, err := RemoveLocation(file, int64(len(file)), "IMG_1.XMP")
	if got != LocationRemoved || err != nil || string(file) != cleanXMP {
		t.Errorf("RemoveLocation = %d, %v; the file is %q", got, err, file)
	}
}
