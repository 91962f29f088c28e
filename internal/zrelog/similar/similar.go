// Package similar is part of zrelog: it defines which log lines are merged into one row.
package similar

import "strings"

// Pattern masks the digits of text. Lines with the same pattern are similar.
func Pattern(text string) string {
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return '0'
		}
		return r
	}, text)
}
