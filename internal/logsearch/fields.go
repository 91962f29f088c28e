package logsearch

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/text/logwords"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// A field is a record's text, or one value of an attribute. A phrase never spans two fields.
type field struct {
	path  string   // the folded keys that lead to it, as in ".request.id."
	value string   // folded
	words []string // the words of path and value; nil until they are needed
}

type fields []field

func fieldsOf(text string, attrs map[string]any) fields {
	return make(fields, 0, 2+len(attrs)).with(".", text).with(".", attrs)
}

// with appends the fields of a value. They have the words that store.AppendRecord indexes.
func (all fields) with(path string, value any) fields {
	text := ""
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, inner := range value {
			all = all.with(path+folded(key)+".", inner)
		}
	case []any:
		for _, inner := range value {
			all = all.with(path, inner)
		}
	case float64:
		text = strconv.FormatFloat(value, 'g', -1, 64)
	case string:
		text = folded(value)
		if strings.Contains(value, `\`) {
			all = append(all, field{path: path, value: folded(usertext.Unescaped(value))})
		}
	default:
		text = fmt.Sprint(value)
	}
	return append(all, field{path: path, value: text})
}

func (all fields) satisfy(conditions []condition) bool {
	return !slices.ContainsFunc(conditions, all.lack)
}

func (all fields) lack(c condition) bool {
	for i := range all {
		if all[i].satisfies(c) {
			return false
		}
	}
	return true
}

func (f *field) satisfies(c condition) bool {
	if c.key == "" {
		if f.words == nil {
			f.words = wordsOf(f.path + f.value)
		}
		return hasPhrase(f.words, c.phrase)
	}
	if _, innerKeys, hasKey := strings.Cut(f.path, "."+c.key+"."); hasKey {
		return hasPhrase(wordsOf(innerKeys+f.value), c.phrase)
	}
	return hasPair(f.value, c.key, c.phrase)
}

func wordsOf(text string) []string {
	return strings.Fields(string(logwords.Append(make([]byte, 0, len(text)+1), text)))
}

func hasPhrase(words []string, phrase []term) bool {
	for ; len(words) >= len(phrase); words = words[1:] {
		if slices.EqualFunc(words[:len(phrase)], phrase, matchesTerm) {
			return true
		}
	}
	return false
}

func matchesTerm(word string, t term) bool {
	if t.isPrefix {
		return strings.HasPrefix(word, t.word)
	}
	return word == t.word
}
