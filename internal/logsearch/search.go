package logsearch

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/text/logwords"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// pattern compiles expr on first use, so that other commands do not pay for it when they start.
func pattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}

const quoted = `"(?:\\.|[^"\\])*"`

var (
	// keyOrQuote matches a key with its equals sign, or a phrase. Phones type curly quotes.
	keyOrQuote = pattern(`[\pL\pN_][\pL\pN\pM_.-]*=|` + quoted + `=?|“[^”]*”`)
	// joinedWords matches words that are joined as in an address, a path or a date, with an optional star.
	// It leaves out scripts without spaces, whose words are indexed as pairs of characters.
	joinedWords = pattern(`[\p{Latin}\p{Greek}\p{Cyrillic}\p{M}0-9.:/\\_@-]+\*?`)
)

// A Search selects records by their text and attributes. The zero Search selects all records.
type Search struct {
	wanted   []condition
	unwanted [][]condition
}

// A condition requires adjacent words, in the value of key unless that is empty.
type condition struct {
	key    string
	phrase []term
}

type term struct {
	word     string
	isPrefix bool
}

// New returns the search for records that match text, as described for store.Filter.Text, and none of not. It ignores
// empty strings.
func New(text string, not []string) Search {
	s := Search{wanted: parse(text)}
	for _, each := range not {
		if conditions := parse(each); len(conditions) > 0 {
			s.unwanted = append(s.unwanted, conditions)
		}
	}
	return s
}

// BeyondWords returns the part of a search that an index of words cannot decide.
func BeyondWords(text string) Search {
	isWord := func(c condition) bool { return c.key == "" && len(c.phrase) < 2 }
	return Search{wanted: slices.DeleteFunc(parse(text), isWord)}
}

// IsZero reports whether s selects all records.
func (s Search) IsZero() bool { return len(s.wanted)+len(s.unwanted) == 0 }

// Matches reports whether s selects a record.
func (s Search) Matches(text string, attrs map[string]any) bool {
	if s.IsZero() {
		return true
	}
	all := fieldsOf(text, attrs)
	return all.satisfy(s.wanted) && !slices.ContainsFunc(s.unwanted, all.satisfy)
}

func folded(text string) string { return usertext.Fold(usertext.WithoutEscapes(text)) }

func parse(search string) (all []condition) {
	rest := folded(search)
	for {
		at := keyOrQuote().FindStringIndex(rest)
		if at == nil {
			return appendUnquoted(all, "", rest)
		}
		all = appendUnquoted(all, "", rest[:at[0]])
		token, isKey := strings.CutSuffix(rest[at[0]:at[1]], "=")
		rest = rest[at[1]:]
		if !isKey {
			all = append(all, condition{phrase: phraseOf(token)})
			continue
		}
		key := strings.Trim(token, `"`)
		value := rest[:valueLength(rest, logfmtEnd())]
		rest = rest[len(value):]
		if phrase := phraseOf(value); len(phrase) == 0 || value[0] == '"' {
			all = append(all, condition{key, phrase})
		} else {
			all = appendUnquoted(all, key, value)
		}
	}
}

// appendUnquoted appends the conditions for words that may occur in any order, unless punctuation joins them.
func appendUnquoted(all []condition, key, text string) []condition {
	for _, word := range phraseOf(text) {
		all = append(all, condition{key, []term{word}})
	}
	for _, joined := range joinedWords().FindAllString(text, -1) {
		if phrase := phraseOf(joined); len(phrase) > 1 {
			all = append(all, condition{key, phrase})
		}
	}
	return all
}

func phraseOf(text string) (phrase []term) {
	for part := range strings.SplitAfterSeq(text, "*") {
		for _, word := range wordsOf(part) {
			// In a script without spaces, a single character is a prefix of the pairs that start with it.
			first, size := utf8.DecodeRuneInString(word)
			phrase = append(phrase, term{word, logwords.IsUnspaced(first) && size == len(word)})
		}
		before, hasStar := strings.CutSuffix(part, "*")
		if last, _ := utf8.DecodeLastRuneInString(before); hasStar && logwords.IsPart(last) {
			phrase[len(phrase)-1].isPrefix = true
		}
	}
	return phrase
}
