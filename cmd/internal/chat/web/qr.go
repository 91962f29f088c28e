package web

import (
	"fmt"
	"strings"

	"rsc.io/qr"
)

const (
	// quietZone is the light border of a code, in modules. With a wider one, the code and its link
	// would not fit 24 lines.
	quietZone = 2
	// These colors are from the fixed part of the palette, which themes leave alone.
	whiteOnBlack = "\x1b[38;5;231;48;5;16m"
	resetColors  = "\x1b[0m"
)

// QR returns text as a QR code for a terminal, with two rows of modules in each line. It returns nil if text
// is too long for a code. With colors, the code is black on white on any terminal. Without colors, it is black
// on white on a dark terminal, and inverted on a light one.
func QR(text string, colors bool) []string {
	code, err := qr.Encode(text, qr.L)
	if err != nil {
		return nil
	}
	var lines []string
	for y := -quietZone; y < code.Size+quietZone; y += 2 {
		var line strings.Builder
		for x := -quietZone; x < code.Size+quietZone; x++ {
			line.WriteRune(lightBlock(!code.Black(x, y), !code.Black(x, y+1)))
		}
		if colors {
			lines = append(lines, whiteOnBlack+line.String()+resetColors)
		} else {
			lines = append(lines, line.String())
		}
	}
	return lines
}

// lightBlock returns the character that fills the light halves of a cell.
func lightBlock(upper, lower bool) rune {
	switch {
	case upper && lower:
		return '█'
	case upper:
		return '▀'
	case lower:
		return '▄'
	}
	return ' '
}

// A codeView is a QR code for the page, without its quiet zone.
type codeView struct {
	Size int    `json:"size"` // in modules
	Path string `json:"path"` // SVG path data that fills the dark modules
}

// viewCode returns text as a QR code, which is empty if text is too long.
func viewCode(text string) codeView {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return codeView{}
	}
	var path strings.Builder
	for y := range code.Size {
		for x := range code.Size {
			if code.Black(x, y) {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x, y)
			}
		}
	}
	return codeView{Size: code.Size, Path: path.String()}
}
