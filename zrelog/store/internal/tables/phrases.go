package tables

import (
	"bytes"
	"context"
	"regexp"
	"slices"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// joinedWords matches words that are joined as in an address, a path or a date, with an optional star.
// It leaves out scripts without spaces, whose words are indexed as pairs of characters.
var joinedWords = regexp.MustCompile(`[\p{Latin}\p{Greek}\p{Cyrillic}\p{M}0-9.:/\\_@-]+\*?`)

// phraseBatch is the minimum number of records to read at once when some will be skipped.
const phraseBatch = 1000

// QueryPhrases returns the page that f selects. The full-text indexes do not store the positions of
// words, so query also finds 10.7.0.0 for 10.0.0.7. QueryPhrases skips such records.
func QueryPhrases(ctx context.Context, f store.Filter, query func(context.Context, *store.Filter) (store.Page, error)) (store.Page, error) {
	phrases := phrasesOf(f.Text)
	if len(phrases) == 0 {
		return query(ctx, &f)
	}
	limit := f.Most()
	var page store.Page
	for {
		batch, err := query(ctx, &f)
		if err != nil {
			return store.Page{}, err
		}
		for _, e := range batch.Entries {
			if !hasPhrases(&e.Record, phrases) {
				continue
			}
			if len(page.Entries) == limit {
				page.More = true
				return page, nil
			}
			page.Entries = append(page.Entries, e)
		}
		if !batch.More {
			return page, nil
		}
		f.After = batch.Entries[len(batch.Entries)-1].Place
		f.Limit = max(limit, phraseBatch)
	}
}

// phrasesOf returns the joined words of a search, in the form that store.AppendRecord gives them. Each
// phrase ends with a space, unless its last word is a prefix.
func phrasesOf(search string) (phrases [][]byte) {
	for _, joined := range joinedWords.FindAllString(usertext.Fold(usertext.WithoutEscapes(search)), -1) {
		terms := store.Terms(joined)
		if len(terms) < 2 {
			continue
		}
		phrase := store.AppendWords(nil, joined)
		if !terms[len(terms)-1].Prefix {
			phrase = append(phrase, ' ')
		}
		phrases = append(phrases, phrase)
	}
	return phrases
}

func hasPhrases(r *zrelog.Record, phrases [][]byte) bool {
	words := append(store.AppendRecord(nil, r), ' ')
	return !slices.ContainsFunc(phrases, func(phrase []byte) bool {
		return !bytes.Contains(words, phrase) && !hasPath(r.Attrs, phrase)
	})
}

// hasPath reports whether a phrase is the path of a nested attribute, such as request.id, with or
// without its value.
func hasPath(attrs map[string]any, phrase []byte) bool {
	for name, value := range attrs {
		one := zrelog.Record{Attrs: map[string]any{name: value}}
		nested, isNested := value.(map[string]any)
		rest, hasName := bytes.CutPrefix(phrase, store.AppendWords(nil, name))
		if isNested && hasName && hasPath(nested, rest) {
			return true
		}
		if bytes.HasPrefix(append(store.AppendRecord(nil, &one), ' '), phrase) {
			return true
		}
	}
	return false
}
