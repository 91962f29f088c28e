package console

import (
	"io"
	"os"
)

// Palette colors text for terminals. The zero palette adds no colors.
type Palette struct{ On bool }

// PaletteOf returns the palette for w: colors on a terminal, unless NO_COLOR is set.
func PaletteOf(w io.Writer) Palette {
	return Palette{IsTerminal(w) && os.Getenv("NO_COLOR") == ""}
}

func (p Palette) wrap(code, s string) string {
	if !p.On || s == "" {
		return s
	}
	return "\x1b[" + code + "m" + s + "\x1b[0m"
}

// Strong returns s in bold.
func (p Palette) Strong(s string) string { return p.wrap("1", s) }

// Faint returns s in a faint color.
func (p Palette) Faint(s string) string { return p.wrap("2", s) }

// Name returns s in the color of names.
func (p Palette) Name(s string) string { return p.wrap("36", s) }

// Good returns s in the color of success.
func (p Palette) Good(s string) string { return p.wrap("32", s) }

// Bad returns s in the color of errors.
func (p Palette) Bad(s string) string { return p.wrap("31", s) }

// Alarm returns s in the color of warnings.
func (p Palette) Alarm(s string) string { return p.wrap("33", s) }
