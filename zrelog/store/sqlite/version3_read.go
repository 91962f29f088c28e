package sqlite

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/text/jsonstring"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
)

// Version 3 has a row for each record, whose key is its filing time in µs times slots, plus a counter. Further records
// of that microsecond use the keys of later ones, up to maxKeyShift later.
//
// The full-text index words has the words of each row, and tags for its other fields. It only narrows a scan, so that
// an archive that is never upgraded stays fast to search.
const (
	slots       = 1024
	maxKeyShift = 1_000_000
)

// Tags cannot occur in text: tagSign is neither a letter nor a digit, but the tokenizer of the index treats every
// non-ASCII character as part of a word.
const (
	tagSign  = "¤"
	tagNode  = tagSign + "n"
	tagPeer  = tagSign + "p"
	tagGroup = tagSign + "g"
	tagEvent = tagSign + "e"
	tagLevel = tagSign + "l" // only for levels that are more severe than Info
)

// maxTags is the number of alternatives above which a scan is faster than the index.
const maxTags = 2 * store.MaxChoices

// rowColumns selects the columns for scanRow.
const rowColumns = "SELECT r.key, r.source, r.node, r.peer, r.grp, r.level, r.event, r.time, r.received, r.filed, r.seq, r.flags, r.text, r.attrs "

func scanRow(rows *sql.Rows) (r block.Record, err error) {
	var key, filed, level, event, flags int64
	var text string
	var attrs []byte // RawBytes would lock rows while a scan reads a block, and deadlock if it is canceled.
	err = rows.Scan(&key, &r.Source, &r.Node, &r.Peer, &r.Group, &level, &event, &r.Time, &r.Received, &filed, &r.Seq, &flags, &text, &attrs)
	r.Place = store.Cursor{At: key / slots, Seq: key % slots}
	r.Level = zrelog.Level(level)
	r.Event = zrelog.Event(event)
	r.Flags = uint8(flags)
	r.IsFiledLate = filed != r.Time
	r.Content = jsonstring.Append(make([]byte, 0, len(`"",`)+len(text)+len(attrs)), text)
	switch {
	case len(attrs) == 0:
	case attrs[0] == '{' && json.Valid(attrs) && !slices.Contains(attrs, '\n'):
		r.Content = append(append(r.Content, ','), attrs...)
	default: // They would invalidate a whole block.
		r.Content = append(jsonstring.Append(append(r.Content, `,{"damaged":`...), string(attrs)), '}')
	}
	return r, err
}

// A rowSource provides the rows of a scan.
type rowSource struct {
	rows  *sql.Rows
	next  *block.Record // nil if it has been read
	batch int           // the number of rows in the next part
}

func newRowSource(ctx context.Context, v view, c *criteria) (*rowSource, error) {
	first, last := c.micros()
	if c.isOldestFirst || c.after.IsZero() || last < c.after.At {
		last = min(last+maxKeyShift, block.MaxMicros)
	}
	args := []any{min(first, block.MaxMicros) * slots, max(last, 0)*slots + slots - 1}
	from, key := "FROM "+v.rows+" r WHERE", "r.key"
	if match := c.match(); match != "" {
		from = "FROM words CROSS JOIN " + v.rows + " r ON r.key = words.rowid WHERE words MATCH ?3 AND"
		key = "words.rowid"
		args = append(args, match)
	}
	// The index still has the rows that were moved into blocks, which are the oldest.
	rows, err := v.QueryContext(ctx, fmt.Sprintf("%s%s %s BETWEEN max(?1, (SELECT min(key) FROM %s)) AND ?2 ORDER BY %[3]s %[5]s",
		rowColumns, from, key, v.rows, c.direction()), args...)
	return &rowSource{rows: rows, batch: 2}, err
}

func (s *rowSource) start(context.Context) (at int64, ok bool, err error) {
	if s.next == nil {
		if !s.rows.Next() {
			return 0, false, s.rows.Err()
		}
		r, err := scanRow(s.rows)
		if err != nil {
			return 0, false, err
		}
		s.next = &r
	}
	return s.next.Place.At, true, nil
}

func (s *rowSource) read(ctx context.Context) (*part, error) {
	const maxBatch = 512
	p := &part{rows: make([]block.Record, 0, s.batch)}
	for len(p.rows) < s.batch && p.Size < block.Size {
		if _, ok, err := s.start(ctx); !ok {
			return p, err
		}
		p.rows = append(p.rows, *s.next)
		p.Size += int64(s.next.Size())
		s.next = nil
	}
	s.batch = min(2*s.batch, maxBatch)
	return p, nil
}

func (s *rowSource) close() { _ = s.rows.Close() } // It has only read.

// indexedTerms returns the words of f to look up in the full-text index. For a prefix, the index collects the
// positions of all matching words on every query, which is slower than a scan if many records match.
func indexedTerms(f *store.Filter) []store.Term {
	const shortPrefix = 3
	return slices.DeleteFunc(store.Terms(f.Text), func(t store.Term) bool {
		return slices.ContainsFunc(t.Index()[0], func(w store.Term) bool {
			return w.Prefix && (len(w.Word) < shortPrefix || f.Limit == store.MaxLimit)
		})
	})
}

// match returns the search in the full-text index, which may be empty.
func (c *criteria) match() string {
	var all []string
	anyOf := func(tag string, numbers map[int64]bool) {
		if len(numbers) == 0 || len(numbers) > maxTags {
			return
		}
		var tags []string
		for n := range numbers {
			tags = append(tags, fmt.Sprintf(`"%s%d"`, tag, n))
		}
		all = append(all, "("+strings.Join(tags, " OR ")+")")
	}
	if c.reporters != nil {
		anyOf(tagNode, c.reporters.Any)
	}
	anyOf(tagPeer, c.peers)
	anyOf(tagGroup, c.groups)
	events, levels := map[int64]bool{}, map[int64]bool{}
	for _, e := range c.events {
		events[int64(e)] = true
	}
	for l := int64(0); c.level != 0 && c.level < zrelog.Info && l <= int64(c.level); l++ {
		levels[l] = true
	}
	anyOf(tagEvent, events)
	anyOf(tagLevel, levels)
	if len(c.terms) > 0 {
		all = append(all, store.Expression(c.terms, " AND ", " OR ", func(t store.Term) string {
			return `"` + t.Word + `"` + map[bool]string{true: "*"}[t.Prefix]
		}))
	}
	return strings.Join(all, " AND ")
}
