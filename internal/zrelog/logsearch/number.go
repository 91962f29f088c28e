package logsearch

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"
)

// A record has the value of a number, but not its digits: 19.90 is stored as 19.9, and 0.00002 as 2e-05. A search for a
// number therefore also matches the attributes that are a number with that value. Like all punctuation, signs are ignored.

// number matches a number of JSON. The page's search ends with a star while the user types.
var number = pattern(`^"?[-+]?((?:0|[1-9]\d*)(?:\.\d+)?(?:e[-+]?\d+)?)\*?"?$`)

// otherSpellings returns how Fields has the value of text, if that is a number, and as far as it differs.
func otherSpellings(text string) (all []string) {
	match := number().FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	value, err := strconv.ParseFloat(match[1], 64)
	if err != nil {
		return nil
	}
	all = append(all, strconv.FormatFloat(value, 'g', -1, 64))
	if isExactInteger := value == math.Trunc(value) && value < 1<<53; isExactInteger {
		all = append(all, strconv.FormatInt(int64(value), 10))
	}
	return slices.DeleteFunc(slices.Compact(all), func(spelling string) bool { return spelling == match[1] })
}

// hasNumber reports whether an attribute has another spelling of the number that c searches for.
func (f *Fields) hasNumber(c *condition) bool {
	return len(c.spellings) > 0 && slices.ContainsFunc(f.list, func(each field) bool {
		return each.isLiteral && bytes.Contains(f.folded[each.start:each.value], c.dottedKey) &&
			slices.Contains(c.spellings, string(bytes.TrimPrefix(f.folded[each.value:each.end], []byte{'-'})))
	})
}

// Substitutes returns the words of which a selected record has one if it lacks a word of Phrases.
func (s Search) Substitutes(word string) (all []string) {
	for _, c := range s.wanted {
		if !slices.ContainsFunc(c.phrase, func(term Term) bool { return string(term.Word) == word }) {
			continue
		}
		for _, spelling := range c.spellings {
			words := strings.FieldsFunc(spelling, func(r rune) bool { return !IsWordByte(byte(r)) })
			all = append(all, slices.MaxFunc(words, func(a, b string) int { return len(a) - len(b) })) // It is the rarest.
		}
	}
	return all
}
