// Package similar is part of zrelog: it defines which log lines are merged into one row.
package similar

// Pattern masks the digits of text. Lines with the same pattern are similar.
func Pattern(text string) string {
	masked := []byte(text)
	for i, c := range masked {
		if '0' <= c && c <= '9' {
			masked[i] = '0'
		}
	}
	return string(masked)
}
