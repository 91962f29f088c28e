package usertext

import (
	"fmt"
	"unicode/utf8"
)

// Count returns a number with a noun that has a regular plural, such as "1 file" or "2 files".
//
//go:noinline // saves space
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Truncate shortens text to at most the given number of bytes, without splitting a rune.
func Truncate[T string | []byte](text T, most int) T {
	if len(text) <= most {
		return text
	}
	end := most
	for end > max(0, most-utf8.UTFMax) && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end]
}
