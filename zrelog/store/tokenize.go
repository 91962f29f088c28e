package store

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/zrelog/jsonstring"
	"github.com/zyremesh/go-zyre/internal/zrelog/logwords"
	"github.com/zyremesh/go-zyre/zrelog"
)

// Term is one word of a search.
type Term struct {
	Word   string // in lower case, without accents
	Prefix bool   // also matches longer words that begin with Word

	typed string // with its accents, as release 0.4.0 and earlier indexed it; empty if it has none
}

// Terms splits a search string into words. A word consists of letters, digits and combining marks;
// all other visible characters are separators, as in records.
func Terms(text string) []Term {
	var terms []Term
	isSeparator := func(r rune) bool { return !logwords.IsPart(r) && !usertext.IsInvisible(r) }
	text = normalize(usertext.WithoutEscapes(text))
	for text != "" {
		text = strings.TrimLeftFunc(text, isSeparator)
		end := strings.IndexFunc(text, isSeparator)
		if end < 0 {
			end = len(text)
		}
		typed := strings.ToLower(text[:end])
		text = text[end:]
		word, _ := logwords.Next(nil, usertext.Fold(typed))
		term := Term{Word: truncated(string(word)), Prefix: strings.HasPrefix(text, "*")}
		if typed = truncated(typed); typed != term.Word {
			term.typed = typed
		}
		if term.Word != "" {
			terms = append(terms, term)
		}
	}
	return terms
}

func truncated(word string) string {
	return strings.ToValidUTF8(word[:min(len(word), logwords.MaxLength)], "")
}

// Index returns the alternative lists of words to look up in an index; a record matches if it
// contains all words of any list. The first list is for records written by this version, and the
// others are for earlier releases.
func (t Term) Index() [][]Term {
	today, unspaced := t.split(AppendWords(nil, t.Word))
	all := [][]Term{today}
	typed := cmp.Or(t.typed, t.Word)
	if accented, _ := t.split(logwords.Append(nil, typed)); len(accented) > 0 && !slices.Equal(accented, today) {
		all = append(all, accented)
	}
	if unspaced {
		all = append(all, []Term{{Word: typed, Prefix: true}})
	}
	if apart := norm.NFD.String(typed); apart != typed {
		all = append(all, []Term{{Word: apart, Prefix: t.Prefix || unspaced}})
	}
	return all
}

// split converts the tokenized form of t to terms, and reports whether it contains a script without
// spaces.
func (t Term) split(tokenized []byte) (words []Term, unspaced bool) {
	before := ""
	for word := range strings.FieldsSeq(string(tokenized)) {
		first, size := utf8.DecodeRuneInString(word)
		alone := logwords.IsUnspaced(first) && size == len(word)
		unspaced = unspaced || logwords.IsUnspaced(first)
		if !alone || !strings.HasSuffix(before, word) { // otherwise the previous bigram covers it
			words = append(words, Term{Word: word, Prefix: alone})
		}
		before = word
	}
	if k := len(words) - 1; k >= 0 && t.Prefix && words[k].Word == before {
		words[k].Prefix = true
	}
	return words, unspaced
}

// Expression builds a full-text query for all terms, using a database's operators and, or and its
// quoting function word.
func Expression(terms []Term, and, or string, word func(Term) string) string {
	all := make([]string, len(terms))
	for i, t := range terms {
		var forms []string
		for _, form := range t.Index() {
			words := make([]string, len(form))
			for k, w := range form {
				words[k] = word(w)
			}
			forms = append(forms, "("+strings.Join(words, and)+")")
		}
		all[i] = "(" + strings.Join(forms, or) + ")"
	}
	return strings.Join(all, and)
}

// SameWords reports whether two names consist of the same words, ignoring case, whitespace,
// punctuation and Unicode normalization.
func SameWords(a, b string) bool {
	words := logwords.Append(nil, normalize(a))
	return len(words) > 0 && bytes.Equal(words, logwords.Append(nil, normalize(b)))
}

// AppendWords appends the lower-cased words of text to dst, each preceded by a space, so that all
// databases tokenize the result identically. It omits accents and terminal escape sequences.
// Scripts without spaces between words are split into bigrams.
func AppendWords(dst []byte, text string) []byte {
	return logwords.Append(dst, usertext.Fold(usertext.WithoutEscapes(text)))
}

// normalize applies NFKC, which composes accents and unifies full-width and half-width forms.
func normalize(text string) string { return norm.NFKC.String(text) }

// AppendRecord appends all words of r that Filter.Text searches: those of the text,
// and of the names and values of attributes.
func AppendRecord(dst []byte, r *zrelog.Record) []byte {
	dst = appendReadings(dst, r.Text)
	if len(r.Attrs) > 0 {
		dst = appendWordsOf(dst, r.Attrs)
	}
	return dst
}

// appendReadings appends the words of text. A backslash may begin an escape sequence, as in a JSON line, or
// separate directories, so the words of both readings are appended.
func appendReadings(dst []byte, text string) []byte {
	dst = AppendWords(dst, text)
	if strings.Contains(text, `\`) {
		dst = AppendWords(dst, string(jsonstring.AppendUnquoted(nil, []byte(text))))
	}
	return dst
}

func appendWordsOf(dst []byte, v any) []byte {
	switch v := v.(type) {
	case string:
		return appendReadings(dst, v)
	case int64:
		return AppendWords(dst, strconv.FormatInt(v, 10))
	case uint64:
		return strconv.AppendUint(append(dst, ' '), v, 10)
	case float64:
		return AppendWords(dst, strconv.FormatFloat(v, 'g', -1, 64))
	case bool:
		return AppendWords(dst, strconv.FormatBool(v))
	case []any:
		for _, e := range v {
			dst = appendWordsOf(dst, e)
		}
	case map[string]any:
		for name, e := range v {
			dst = appendWordsOf(AppendWords(dst, name), e)
		}
	}
	return dst
}
