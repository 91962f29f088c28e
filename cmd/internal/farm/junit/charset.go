package junit

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// Charsets returns the encoding with a lower-case name, or nil if it is unknown. The tables are too large
// for zyre-device, so this package itself decodes only UTF-8, UTF-16, Latin-1 and Windows-1252.
type Charsets func(name string) encoding.Encoding

var (
	declaration      = regexp.MustCompile(`^\s*<\?xml\s[^>]*\?>`)
	declaredEncoding = regexp.MustCompile(`encoding\s*=\s*["']([^"']+)`)
	// controlReference matches the references to characters below U+0020, except tab, LF and CR.
	controlReference = regexp.MustCompile(`&#(0*([0-8]|1[124-9]|2[0-9]|3[01])|x0*([0-8bBcCeEfF]|1[0-9a-fA-F]));`)
)

// repair converts a file to UTF-8 without an XML declaration, and escapes the characters that XML
// forbids. Some runners copy the color codes of a test's output into their report.
func (r *reader) repair(raw []byte) string {
	raw = bytes.TrimPrefix(r.toUTF8(raw), []byte("\ufeff"))
	// The decoder would reject version 1.1, and the encoding no longer applies.
	raw = raw[len(declaration.Find(raw)):]
	raw = bytes.ReplaceAll(raw, []byte("\r\n"), []byte("\n"))
	raw = bytes.ReplaceAll(raw, []byte("\r"), []byte("\n"))
	raw = controlReference.ReplaceAllLiteral(raw, []byte(string(utf8.RuneError)))
	return usertext.Lines(string(raw))
}

// toUTF8 decodes a file. It returns the bytes that it cannot decode unchanged, or replaces them.
func (r *reader) toUTF8(raw []byte) []byte {
	name := encodingOf(raw)
	var charset encoding.Encoding
	switch name {
	case "utf-8":
		if !utf8.Valid(raw) {
			r.warn("it contains invalid UTF-8, which is escaped")
		}
		return raw
	case "iso-8859-1", "latin-1", "latin1", "windows-1252", "cp1252", "us-ascii", "ascii":
		return r.fromWindows1252(raw, name)
	case "utf-16le":
		charset = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case "utf-16be":
		charset = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	default:
		if r.charsets == nil {
			r.warn(`its encoding "%s" is read as UTF-8: use the full zyre program to decode it`, name)
			return raw
		}
		charset = r.charsets(name)
	}
	if charset == nil {
		r.warn(`its encoding "%s" is unknown, and is read as UTF-8`, name)
		return raw
	}
	text, err := charset.NewDecoder().Bytes(raw)
	if err != nil || bytes.ContainsRune(text, utf8.RuneError) {
		r.warn(`it contains characters that are not valid in its encoding "%s"`, name)
	}
	return text
}

// encodingOf returns the lower-case name of a file's encoding. A byte order mark, or the width of the first
// character, overrides the declaration, because PowerShell converts files without changing it.
func encodingOf(raw []byte) string {
	for _, known := range [...]struct{ name, mark, bracket string }{
		{"utf-32le", "\xff\xfe\x00\x00", "<\x00\x00\x00"},
		{"utf-32be", "\x00\x00\xfe\xff", "\x00\x00\x00<"},
		{"utf-16le", "\xff\xfe", "<\x00"},
		{"utf-16be", "\xfe\xff", "\x00<"},
	} {
		if bytes.HasPrefix(raw, []byte(known.mark)) || bytes.HasPrefix(raw, []byte(known.bracket)) {
			return known.name
		}
	}
	match := declaredEncoding.FindSubmatch(declaration.Find(raw)) // None is found after the mark of UTF-8.
	if match == nil {
		return "utf-8"
	}
	name := strings.ToLower(string(match[1]))
	if name == "utf8" || strings.HasPrefix(name, "utf-16") || strings.HasPrefix(name, "utf-32") {
		return "utf-8" // The declaration has one byte for each character. .NET writes such files.
	}
	return name
}

// fromWindows1252 also decodes Latin-1 and ASCII, whose printable characters are subsets.
func (r *reader) fromWindows1252(raw []byte, name string) []byte {
	if utf8.Valid(raw) {
		if utf8.RuneCount(raw) < len(raw) {
			r.warn(`it declares the encoding "%s", but is read as UTF-8, which it appears to be`, name)
		}
		return raw
	}
	from0x80 := []rune("€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ")
	var text []byte
	for _, b := range raw {
		char := rune(b)
		if b >= 0x80 && b < 0xa0 {
			char = from0x80[b-0x80]
		}
		text = utf8.AppendRune(text, char)
	}
	return text
}
