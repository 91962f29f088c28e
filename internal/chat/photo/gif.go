package photo

import (
	"bufio"
	"errors"
	"io"
)

// The bytes that start the blocks of a GIF file, and the extensions that control an animation.
const (
	gifExtension = '!'
	gifFrame     = ','
	gifEnd       = ';'
	gifTiming    = "!\xf9\x04"
	gifLoop      = "!\xff\x0bNETSCAPE2.0\x03"
)

// checkGIF returns errMalformed unless a GIF file contains only frames and their timing. Most do, and a
// warning for each of them would teach people to ignore it.
func checkGIF(r region) error {
	g := gifReader{in: bufio.NewReader(io.NewSectionReader(r.file, r.start, r.size))}
	g.skip(10) // the signature and the dimensions
	g.skip(2 + paletteSize(g.next()))
	for g.err == nil {
		head, _ := g.in.Peek(len(gifLoop)) // next reports an error
		switch kind := g.next(); {
		case kind == gifEnd && len(head) == 1:
			return nil
		case kind == gifFrame:
			g.skip(8)                         // the position and the dimensions
			g.skip(paletteSize(g.next()) + 1) // the code size follows
		case kind == gifExtension && hasAt(string(head), 0, gifTiming, gifLoop):
			g.skip(1)
		case g.err == nil:
			return errMalformed
		}
		for size := g.next(); size > 0; size = g.next() {
			g.skip(int(size))
		}
	}
	if errors.Is(g.err, io.EOF) {
		return errMalformed
	}
	return g.err
}

// paletteSize returns the size in bytes of the palette that the flags of a file or frame announce.
func paletteSize(flags byte) int {
	if flags&0x80 == 0 {
		return 0
	}
	return 3 << (flags&7 + 1)
}

// A gifReader returns zeros after its first error.
type gifReader struct {
	in  *bufio.Reader
	err error
}

func (g *gifReader) next() (b byte) {
	if g.err == nil {
		b, g.err = g.in.ReadByte()
	}
	return b
}

func (g *gifReader) skip(size int) {
	if g.err == nil {
		_, g.err = g.in.Discard(size)
	}
}
