// Package jsonstring writes and reads the strings in a log's JSON without allocating, for loops over millions of
// records. It reads only what Append and encoding/json write, which excludes \/ and surrogate pairs.
package jsonstring

import (
	"bytes"
	"strconv"
	"unicode/utf8"
)

// escapes contains the escape sequence of each byte that needs one.
var escapes = func() (all [256]string) {
	const digits = "0123456789abcdef"
	for c := range ' ' {
		all[c] = `\u00` + string(digits[c>>4]) + string(digits[c&15])
	}
	for _, c := range "\"\\\n\r\t" {
		all[c] = strconv.Quote(string(c))[1:3]
	}
	return all
}()

// Append appends s in quotes. It does not check that s is valid UTF-8.
func Append(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for {
		n := plainLength(s)
		dst = append(dst, s[:n]...)
		if n == len(s) {
			return append(dst, '"')
		}
		dst = append(dst, escapes[s[n]]...)
		s = s[n+1:]
	}
}

// plainLength returns the number of bytes before the first one that needs an escape sequence.
func plainLength(s string) int {
	const ones, highBits = 0x0101010101010101, 0x8080808080808080
	n := 0
	for ; n+8 <= len(s); n += 8 {
		b := s[n : n+8]
		x := uint64(b[0]) | uint64(b[1])<<8 | uint64(b[2])<<16 | uint64(b[3])<<24 |
			uint64(b[4])<<32 | uint64(b[5])<<40 | uint64(b[6])<<48 | uint64(b[7])<<56
		// A subtraction sets the high bit of an ASCII byte if that is below a space, or is the given character.
		if ((x-ones*' ')|((x^ones*'"')-ones)|((x^ones*'\\')-ones))&^x&highBits != 0 {
			break
		}
	}
	for n < len(s) && escapes[s[n]] == "" {
		n++
	}
	return n
}

// Cut splits json, which starts with a string, into what is between its quotes and what follows it.
func Cut(json []byte) (quoted, rest []byte) {
	if len(json) == 0 {
		return nil, nil
	}
	json = json[1:]
	for end := 0; ; end++ {
		i := bytes.IndexByte(json[end:], '"')
		if i < 0 {
			return json, nil
		}
		end += i
		first := end // of the backslashes before the quote
		for first > 0 && json[first-1] == '\\' {
			first--
		}
		if (end-first)%2 == 0 {
			return json[:end], json[end+1:]
		}
	}
}

// AppendUnquoted appends quoted with its escape sequences replaced. It accepts those of Go too, and replaces the
// backslash of an invalid one with a space.
func AppendUnquoted(dst, quoted []byte) []byte {
	const longest = len(`\U00000000`)
	for {
		i := bytes.IndexByte(quoted, '\\')
		if i < 0 {
			return append(dst, quoted...)
		}
		dst = append(dst, quoted[:i]...)
		sequence := string(quoted[i:min(i+longest, len(quoted))])
		r, _, rest, err := strconv.UnquoteChar(sequence, '"')
		if err != nil {
			r = ' '
			rest = sequence[1:]
		}
		dst = utf8.AppendRune(dst, r)
		quoted = quoted[i+len(sequence)-len(rest):]
	}
}
