package logparse

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// These functions run for most words of every line, where regular expressions would take half of the time.

// isCalendarWord reports whether word is the short name of a day or a month.
func isCalendarWord(word string) bool {
	switch strings.TrimSuffix(word, ",") {
	case "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun",
		"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec":
		return true
	}
	return false
}

// isProseWord reports whether word is more likely to start a sentence than to name a host or a logger.
func isProseWord(word string) bool {
	if strings.ContainsFunc(word, func(r rune) bool { return !unicode.IsLetter(r) }) {
		return false
	}
	word = strings.ToLower(word)
	switch word {
	case "a", "an", "the", "no", "not", "on", "in", "is", "of", "to", "for", "with", "without",
		"got", "saw", "found", "sent", "set", "last":
		return true
	}
	stem, isVerb := strings.CutSuffix(word, "ed")
	if !isVerb {
		stem, isVerb = strings.CutSuffix(word, "ing")
	}
	return isVerb && utf8.RuneCountInString(stem) >= 2
}

// hasTimeOrDate reports whether word contains a digit, a separator and two digits.
func hasTimeOrDate(word string) bool {
	for i := 1; i+2 < len(word); i++ {
		if isDigit(word[i-1]) && strings.IndexByte(":./-", word[i]) >= 0 && isDigit(word[i+1]) && isDigit(word[i+2]) {
			return true
		}
	}
	return false
}

// isCamelCase reports whether an ASCII capital in word follows a small letter.
func isCamelCase(word string) bool {
	for i := 1; i < len(word); i++ {
		if 'a' <= word[i-1] && word[i-1] <= 'z' && 'A' <= word[i] && word[i] <= 'Z' {
			return true
		}
	}
	return false
}

// firstWordHas reports whether c occurs in line before the first space. It saves most lines a regular expression.
func firstWordHas(line string, c byte) bool {
	word, _, _ := strings.Cut(line, " ")
	return strings.IndexByte(word, c) >= 0
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func isLetter(c byte) bool { return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' }
