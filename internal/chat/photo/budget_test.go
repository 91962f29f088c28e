package photo

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"image/png"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestCompressedTextIsLimitedByTheSizeOfItsFile(t *testing.T) {
	withText := func(size int) string {
		return pngWith("zTXt", "XML:com.adobe.xmp\x00\x00"+deflated(strings.Repeat(" ", size)))
	}
	for name, c := range map[string]struct {
		file string
		want Location
	}{
		"ordinary padding":              {withText(16 << 10), NoLocation},
		"much text in a small file":     {withText(256 << 10), LocationMayRemain},
		"the same text in a large file": {withText(256<<10) + zeros(100<<10), NoLocation},
	} {
		t.Run(name, func(t *testing.T) { checkRemoval(t, sample{c.file, c.file}, c.want) })
	}
}

// countedFile counts the calls of ReadAt, and their bytes.
type countedFile struct {
	memory
	reads, bytes int
}

func (f *countedFile) ReadAt(b []byte, offset int64) (int, error) {
	f.reads++
	f.bytes += len(b)
	return f.memory.ReadAt(b, offset)
}

func TestRepeatedReadsAreLimitedByTheSizeOfTheFile(t *testing.T) {
	const tags = 100
	text := strings.Repeat("x", 4000)
	tag := be16(tagXMP) + be16(1) + be32(len(text)) + be32(14+12*tags)
	file := &countedFile{memory: memory("MM\x00*" + be32(8) + be16(tags) + strings.Repeat(tag, tags) + be32(0) + text)}
	result, err := RemoveLocation(file, int64(len(file.memory)), "a.tif")
	if result != LocationMayRemain || err != nil || file.bytes > tags*len(text)/2 {
		t.Errorf("result %d, error %v, after %d reads of %d bytes", result, err, file.reads, file.bytes)
	}
}

func TestPixelsAreLimitedByTheSizeOfTheFile(t *testing.T) {
	var blank bytes.Buffer
	check.NoError(t, png.Encode(&blank, image.NewPaletted(image.Rect(0, 0, 2000, 2000), color.Palette{color.White})))
	if _, err := Thumbnail(t.Context(), bytes.NewReader(blank.Bytes()), int64(blank.Len())); !errors.Is(err, ErrNoThumbnail) {
		t.Errorf("4 megapixels in %d bytes: %v", blank.Len(), err)
	}
	thumbnailOf(t, blank.String()+zeros(8<<10))
}

func TestScansAreLimitedByTheSizeOfTheFile(t *testing.T) {
	frame := segment(markerProgressive, "\x08"+be16(1024)+be16(2048)+"\x01\x01\x11\x00")
	file := "\xff\xd8" + frame + strings.Repeat(segment(markerScan, ""), usualScans+1)
	_, err := Thumbnail(t.Context(), strings.NewReader(file), int64(len(file)))
	if !errors.Is(err, ErrNoThumbnail) || !strings.Contains(err.Error(), "more than 16 scans") {
		t.Errorf("error = %v", err)
	}
}
