package junit

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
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
	raw = r.toUTF8(raw)
	if bytes.IndexByte(raw, 0) >= 0 {
		r.warn("it contains zero bytes, which are ignored")
		raw = bytes.ReplaceAll(raw, []byte{0}, nil)
	}
	// The decoder would reject version 1.1, and the encoding no longer applies.
	raw = raw[len(declaration.Find(raw)):]
	raw = bytes.ReplaceAll(raw, []byte("\r\n"), []byte("\n"))
	raw = bytes.ReplaceAll(raw, []byte("\r"), []byte("\n"))
	raw = controlReference.ReplaceAllLiteral(raw, []byte(string(utf8.RuneError)))
	return usertext.Lines(string(raw))
}

// toUTF8 decodes a file, and replaces the bytes that are invalid. A byte-order mark overrides the declaration,
// because PowerShell converts files without changing that.
func (r *reader) toUTF8(raw []byte) []byte {
	replacement := []byte(string(utf8.RuneError))
	text := bytes.ToValidUTF8(r.decode(raw), replacement) // BOMOverride does not check what follows the mark of UTF-8.
	if bytes.Count(text, replacement) > bytes.Count(raw, replacement) {
		r.warn("it contains bytes that are invalid in its encoding, which are replaced")
	}
	return text
}

// decode converts a file from the encoding in the XML declaration at its start, or else from UTF-8.
func (r *reader) decode(raw []byte) []byte {
	name := "utf-8"
	if match := declaredEncoding.FindSubmatch(declaration.Find(raw)); match != nil {
		name = strings.ToLower(string(match[1]))
	}
	if slices.Contains([]string{"iso-8859-1", "latin-1", "latin1", "windows-1252", "cp1252"}, name) {
		return []byte(textfile.DecodeWindows1252(raw)) // The printable characters of Latin-1 are a subset.
	}
	text, _, _ := transform.Bytes(unicode.BOMOverride(r.charset(name).NewDecoder()), raw) // Decoders replace instead of failing.
	return text
}

// charset returns the encoding with a lower-case name, or else UTF-8.
func (r *reader) charset(name string) encoding.Encoding {
	switch {
	// A declaration with one byte for each character cannot be UTF-16 or UTF-32, although .NET writes such files.
	case strings.HasPrefix(name, "utf"), name == "us-ascii", name == "ascii":
		return unicode.UTF8
	case r.charsets == nil:
		r.warn(`its encoding "%s" is read as UTF-8: use the full zyre program to decode it`, name)
		return unicode.UTF8
	}
	if charset := r.charsets(name); charset != nil {
		return charset
	}
	r.warn(`its encoding "%s" is unknown, and is read as UTF-8`, name)
	return unicode.UTF8
}
