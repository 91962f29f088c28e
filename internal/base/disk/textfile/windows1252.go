package textfile

import "strings"

// windows1252 contains the characters of the bytes 0x80 to 0x9F. All other bytes are their own code points.
var windows1252 = []rune("€\uFFFD‚ƒ„…†‡ˆ‰Š‹Œ\uFFFDŽ\uFFFD\uFFFD‘’“”•–—˜™š›œ\uFFFDžŸ")

// DecodeWindows1252 converts text to UTF-8, and replaces undefined bytes with U+FFFD. Package charmap of
// golang.org/x/text does the same, but links the tables of all its encodings, which take 100 KB.
func DecodeWindows1252(raw []byte) string {
	var text strings.Builder
	for _, b := range raw {
		if b >= 0x80 && b <= 0x9F {
			text.WriteRune(windows1252[b-0x80])
		} else {
			text.WriteRune(rune(b))
		}
	}
	return text.String()
}
