package photo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	_ "image/gif" // registers the decoder
	"image/jpeg"
	_ "image/png" // registers the decoder
	"io"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp" // registers the decoder
	"golang.org/x/sync/semaphore"
)

const (
	// ThumbnailEdge is the longest edge of a thumbnail, in pixels.
	ThumbnailEdge = 480
	// MaxThumbnail is the largest size of a thumbnail, in bytes. An album of 30 stays under 1.5 MB.
	MaxThumbnail = 48 << 10
	// MaxSource is the largest file that gets a thumbnail, in bytes.
	MaxSource = 64 << 20

	// maxMemory limits the decoded pixels of all concurrent calls, in bytes. It allows a baseline JPEG of
	// 134 megapixels, a progressive one of 26, and an 8-bit PNG of 50.
	maxMemory = 384 << 20
	// maxDecoders limits the concurrent calls, so that an album leaves CPU time for the chat.
	maxDecoders = 2
	// maxScans limits the passes of a progressive JPEG. Each costs a pass over all pixels, however short it is.
	maxScans = 200

	// A file of a few kilobytes can describe a huge image. To keep the work proportional to its size, it may
	// have minPixels, and pixelsPerByte more for each byte. That allows a blank 4K screenshot.
	minPixels     = 2 << 20
	pixelsPerByte = 256
	// usualScans is how many passes a progressive JPEG with that many pixels may have. Encoders write about 10.
	usualScans = 16
)

// ErrNoThumbnail means that a file is not a supported image, is damaged, or is too large to decode.
var ErrNoThumbnail = errors.New("the file has no thumbnail")

var decoding = semaphore.NewWeighted(maxMemory)

// Thumbnail returns an upright JPEG without metadata for a JPEG, PNG, GIF or WebP image of the given size.
// It never enlarges an image, and shows transparency as white. It is safe for concurrent use, and waits
// while other calls use the memory that it needs. An error that wraps ErrNoThumbnail is permanent.
func Thumbnail(ctx context.Context, file io.ReaderAt, size int64) ([]byte, error) {
	if size > MaxSource {
		return nil, fmt.Errorf("%w: it is larger than %d MiB", ErrNoThumbnail, MaxSource>>20)
	}
	source := &sourceReader{ctx: ctx, file: io.NewSectionReader(file, 0, size)}
	config, format, err := image.DecodeConfig(source)
	if err != nil {
		return nil, source.explain(err)
	}
	traits := readTraits(region{file: readOnly{file}, size: size, budget: newBudget(size)}, format)
	pixels := int64(config.Width) * int64(config.Height)
	perPixel := bytesPerPixel(format, config.ColorModel, traits.isBaseline)
	if pixels <= 0 || pixels > maxMemory/perPixel {
		return nil, fmt.Errorf("%w: cannot decode %d × %d pixels within the memory limit", ErrNoThumbnail, config.Width, config.Height)
	}
	allowedPixels := minPixels + pixelsPerByte*size
	if pixels > allowedPixels {
		return nil, fmt.Errorf("%w: %d × %d pixels are too many for a file of %d bytes", ErrNoThumbnail, config.Width, config.Height, size)
	}
	weight := max(pixels*perPixel, maxMemory/maxDecoders)
	if err := decoding.Acquire(ctx, weight); err != nil {
		return nil, err
	}
	defer decoding.Release(weight)
	source = &sourceReader{ctx: ctx, file: io.NewSectionReader(file, 0, size)}
	if format == "jpeg" && !traits.isBaseline {
		source.scanLimit = min(usualScans*allowedPixels/pixels, maxScans)
	}
	full, _, err := image.Decode(source)
	if err != nil {
		return nil, source.explain(err)
	}
	return encode(orient(shrink(full, ThumbnailEdge), traits.orientation))
}

// traits are the properties of an image that the decoders do not report.
type traits struct {
	orientation int
	isBaseline  bool // a JPEG that is known not to be progressive
}

// readTraits ignores errors: it returns what it has found, and the decoder reports a damaged file.
func readTraits(r region, format string) traits {
	t := traits{orientation: 1}
	switch format {
	case "jpeg":
		isProgressive := false
		hasFrame := false
		err := jpegSegments(r, func(marker byte, body region) error {
			head, err := body.head(int64(len(exifPrefix)))
			if marker == markerApp1 && head == exifPrefix {
				t.orientation = exifOrientation(body)
			}
			isProgressive = isProgressive || marker == markerProgressive
			hasFrame = hasFrame || marker == markerBaseline
			return err
		})
		t.isBaseline = err == nil && hasFrame && !isProgressive
	case "png":
		_ = pngChunks(r, func(kind string, chunk region) error {
			if kind == "eXIf" {
				t.orientation = exifOrientation(chunk.from(4))
			}
			return nil
		})
	case "webp":
		_ = webpChunks(r, func(kind string, data region) error {
			if kind == "EXIF" {
				t.orientation = exifOrientation(data)
			}
			return nil
		})
	}
	return t
}

// bytesPerPixel estimates the most memory that a decoder allocates for each pixel.
func bytesPerPixel(format string, model color.Model, isBaseline bool) int64 {
	isDeep := model == color.RGBA64Model || model == color.NRGBA64Model || model == color.Gray16Model
	switch {
	case format == "jpeg" && !isBaseline:
		return 15 // with four bytes for each coefficient
	case format == "jpeg" && model == color.YCbCrModel:
		return 3
	case isDeep:
		return 16
	}
	return 8 // interlacing and color conversion need a second copy
}

// A sourceReader feeds a decoder. It stops when its context ends, and remembers its own errors, which
// a decoder may replace.
type sourceReader struct {
	ctx       context.Context
	file      io.Reader
	scanLimit int64 // 0 if scans are not counted
	scans     int64
	last      byte
	failure   error
}

func (r *sourceReader) Read(b []byte) (int, error) {
	r.failure = r.ctx.Err()
	if r.failure != nil {
		return 0, r.failure
	}
	n, err := r.file.Read(b)
	if err != io.EOF {
		r.failure = err
	}
	if r.scanLimit == 0 {
		return n, err
	}
	for _, next := range b[:n] {
		if r.last == 0xff && next == markerScan {
			r.scans++
		}
		r.last = next
	}
	if r.scans > r.scanLimit {
		r.failure = fmt.Errorf("%w: the JPEG image has more than %d scans", ErrNoThumbnail, r.scanLimit)
		return 0, r.failure
	}
	return n, err
}

func (r *sourceReader) explain(err error) error {
	if r.failure != nil {
		return r.failure
	}
	return fmt.Errorf("%w: %w", ErrNoThumbnail, err)
}

// shrink scales an image to fit a square. A filter over all pixels of a photo would take longer than
// decoding it, so it first samples the image at twice the final size.
func shrink(full image.Image, edge int) *image.RGBA {
	sampled := image.NewRGBA(fit(full.Bounds(), 2*edge))
	draw.ApproxBiLinear.Scale(sampled, sampled.Rect, full, full.Bounds(), draw.Src, nil)
	small := image.NewRGBA(fit(full.Bounds(), edge))
	draw.Draw(small, small.Rect, image.White, image.Point{}, draw.Src)
	draw.BiLinear.Scale(small, small.Rect, sampled, sampled.Rect, draw.Over, nil)
	return small
}

func fit(r image.Rectangle, edge int) image.Rectangle {
	longest := int64(max(r.Dx(), r.Dy(), edge))
	scale := func(length int) int { return max(1, int(int64(length)*int64(edge)/longest)) }
	return image.Rect(0, 0, scale(r.Dx()), scale(r.Dy()))
}

// orient applies an EXIF orientation.
func orient(stored *image.RGBA, orientation int) *image.RGBA {
	width, height := stored.Rect.Dx(), stored.Rect.Dy()
	flipsX := orientation == 2 || orientation == 3 || orientation == 7 || orientation == 8
	flipsY := orientation == 3 || orientation == 4 || orientation == 6 || orientation == 7
	transposes := orientation >= 5
	bounds := stored.Rect
	if transposes {
		bounds = image.Rect(0, 0, height, width)
	}
	upright := image.NewRGBA(bounds)
	for y := range height {
		for x := range width {
			to := image.Pt(x, y)
			if flipsX {
				to.X = width - 1 - x
			}
			if flipsY {
				to.Y = height - 1 - y
			}
			if transposes {
				to.X, to.Y = to.Y, to.X
			}
			upright.SetRGBA(to.X, to.Y, stored.RGBAAt(x, y))
		}
	}
	return upright
}

// encode lowers the quality until the result fits MaxThumbnail.
func encode(small image.Image) ([]byte, error) {
	for _, quality := range []int{75, 55, 35, 15, 5, 1} {
		var out bytes.Buffer
		if err := jpeg.Encode(&out, small, &jpeg.Options{Quality: quality}); err != nil {
			return nil, err
		}
		if out.Len() <= MaxThumbnail {
			return out.Bytes(), nil
		}
	}
	return nil, fmt.Errorf("%w: the image cannot be compressed to %d KiB", ErrNoThumbnail, MaxThumbnail>>10)
}
