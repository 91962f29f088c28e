package model

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/mtibben/confusables"
	"golang.org/x/text/unicode/norm"
)

const (
	// markPunctuation is the punctuation that separates a name from its marks and from its message.
	markPunctuation = `()"~:`
	// linePrefixes start lines that are not live messages, such as notices and relayed history.
	linePrefixes = "*»─●○"
)

// MinTag is the minimum number of digits in Who.Tag.
const MinTag = 6

// isInvisible reports whether r has no glyph of its own, although it is not a space.
func isInvisible(r rune) bool {
	const blankBraille = '\u2800'
	isHidden := unicode.In(r, unicode.Cc, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
	return isHidden || r == blankBraille
}

// isShaped reports whether a joiner, variation selector or mark can be a normal part of text after r, as
// in Persian, Indic scripts and emoji.
func isShaped(r rune) bool {
	isAlphabetic := r < utf8.RuneSelf || unicode.In(r, unicode.Latin, unicode.Greek, unicode.Cyrillic)
	return !isAlphabetic && !unicode.IsSpace(r)
}

// isHiddenAt reports whether name[i] is unprintable, or is invisible and has no purpose at that position.
func isHiddenAt(name []rune, i int) bool {
	const nonJoiner, joiner, keycap = '\u200c', '\u200d', '\u20e3'
	r := name[i]
	isModifier := r == joiner || r == nonJoiner || unicode.Is(unicode.Variation_Selector, r)
	if !isModifier {
		return isInvisible(r) || !unicode.IsGraphic(r)
	}
	isInKeycap := i+1 < len(name) && name[i+1] == keycap
	followsShaped := i > 0 && isShaped(name[i-1])
	return !isInKeycap && !followsShaped
}

func hasHidden(name string) bool {
	runes := []rune(name)
	for i := range runes {
		if isHiddenAt(runes, i) {
			return true
		}
	}
	return false
}

// outline returns a form that is equal for texts that look the same: their skeleton in Unicode TS 39,
// without invisible characters and extra spaces.
func outline(text string) string {
	visible := strings.Map(func(r rune) rune {
		if isInvisible(r) {
			return -1
		}
		return r
	}, norm.NFKC.String(text))
	return confusables.Skeleton(strings.Join(strings.Fields(visible), " "))
}

// skeleton is like outline, but in lower case.
func skeleton(text string) string { return confusables.Skeleton(strings.ToLower(outline(text))) }

// Skeletons returns the keys under which a name is compared. One key is not enough, because "Ian" must match
// both "lan" and "ian", which do not match each other.
func Skeletons(name string) []string { return []string{skeleton(name), skeleton(Fold(name))} }

// LooksLike reports whether a reader could mistake one name for the other. It ignores case.
func LooksLike(a, b string) bool {
	keys := Skeletons(b)
	return slices.ContainsFunc(Skeletons(a), func(key string) bool { return slices.Contains(keys, key) })
}

// imitatesPunctuation reports whether a name contains markPunctuation, or a character that looks like it.
func imitatesPunctuation(name string) bool {
	var previous rune
	for _, r := range name {
		isPartOfLetter := unicode.IsMark(r) && isShaped(previous) // such as the visarga, which looks like a colon
		isLookalike := r >= utf8.RuneSelf && !isPartOfLetter && strings.ContainsAny(skeleton(string(r)), markPunctuation)
		if isLookalike || strings.ContainsRune(markPunctuation, r) {
			return true
		}
		previous = r
	}
	return false
}

// imitatesTranscript reports whether a name could be read as a shorter name followed by the chat's own words,
// or as the start of another kind of line.
func imitatesTranscript(name string) bool {
	for i, word := range strings.Fields(outline(name)) {
		first, _ := utf8.DecodeRuneInString(word)
		isTag := len(word) >= MinTag && strings.Trim(word, "Ol23456789ABCDEF") == "" // the outline of 0 is O, and that of 1 is l
		isSuffix := isTag || slices.Contains([]string{"whispers", "in", "to", "offers"}, word)
		if i == 0 && strings.ContainsRune(linePrefixes, first) {
			return true
		}
		if i > 0 && isSuffix {
			return true
		}
	}
	return false
}

// QuoteName returns a claimed name in a form that cannot be confused with the text around it. An ordinary
// name is unchanged. Invisible characters become escapes, and a name that imitates the chat's own
// punctuation or words is put in double quotes.
func QuoteName(name string) string {
	hasOddSpaces := name == "" || name != strings.TrimSpace(name) || strings.Contains(name, "  ")
	needsQuotes := hasOddSpaces || imitatesPunctuation(name) || imitatesTranscript(name)
	var shown strings.Builder
	runes := []rune(name)
	for i, r := range runes {
		mustEscape := needsQuotes && couldEndQuotes(r)
		if isHiddenAt(runes, i) || mustEscape {
			escaped := strconv.QuoteToASCII(string(r))
			shown.WriteString(escaped[1 : len(escaped)-1])
		} else {
			shown.WriteRune(r)
		}
	}
	if needsQuotes {
		return `"` + shown.String() + `"`
	}
	return shown.String()
}

func couldEndQuotes(r rune) bool { return r == '\\' || outline(string(r)) == outline(`"`) }
