package sqlite

import (
	"context"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/logsearch"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/internal/sift"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

const columns = "SELECT r.key, r.time, r.received, r.seq, r.flags, r.level, r.event, r.text, r.attrs, n.uuid, s.name, s.run, p.uuid, g.name "

// joins follows the tables that select the rows. CROSS JOIN keeps that order.
const joins = " CROSS JOIN sources s ON s.id = r.source CROSS JOIN nodes n ON n.id = r.node " +
	"LEFT JOIN nodes p ON p.id = r.peer LEFT JOIN groups g ON g.id = r.grp "

// Query implements store.Store.
func (s *Store) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	s.reading.RLock()
	defer s.reading.RUnlock()
	if err := f.Check(); err != nil {
		return store.Page{}, err
	}
	page, err := sift.Query(ctx, f, logsearch.BeyondWords(f.Text), s.query)
	return page, s.wrapError(err)
}

func (s *Store) query(ctx context.Context, f *store.Filter) (page store.Page, err error) {
	selections, err := tables.Selections(ctx, reader{s.read}, f)
	if err != nil || slices.ContainsFunc(selections, (*tables.Selection).IsEmpty) {
		return page, err
	}
	match, some, err := s.match(ctx, f, selections)
	if err != nil || !some {
		return page, err
	}
	scan, _ := scanned(f)
	text, args := statement(f, selections, match, len(scan) > 0)
	rows, err := s.read.QueryContext(ctx, text, args...)
	if err != nil {
		return page, err
	}
	defer func() { _ = rows.Close() }()
	var e store.Entry
	var key int64
	for rows.Next() {
		if len(page.Entries) == f.Most() {
			page.More = true
			break
		}
		e = store.Entry{}
		if err := tables.ScanEntry(reader{s.read}, rows, &e, &key); err != nil {
			return store.Page{}, err
		}
		e.Place = cursorAt(key)
		if len(scan) == 0 || hasTerms(&e.Record, scan) {
			page.Entries = append(page.Entries, e)
		}
	}
	return page, rows.Err()
}

// shortPrefix is the minimum prefix length for which the full-text index is used.
const shortPrefix = 3

// scanned splits the search terms into those matched by scanning records and those looked up in the
// index. For a short prefix, the index would collect the positions of all matching words on every
// query, which is slow if most records match.
func scanned(f *store.Filter) (scan, index []store.Term) {
	for _, t := range store.Terms(f.Text) {
		short := slices.ContainsFunc(t.Index()[0], func(w store.Term) bool {
			mayMatchMany := len(w.Word) < shortPrefix || f.Limit == store.MaxLimit
			return w.Prefix && mayMatchMany
		})
		if short {
			scan = append(scan, t)
		} else {
			index = append(index, t)
		}
	}
	return scan, index
}

func hasTerms(r *zrelog.Record, terms []store.Term) bool {
	words := store.AppendRecord(nil, r)
	return !slices.ContainsFunc(terms, func(t store.Term) bool { return !t.In(words) })
}

// statement returns the query for f, with one row more than a page unless all is true.
func statement(f *store.Filter, selections []*tables.Selection, match string, all bool) (string, []any) {
	from, key := "FROM records r", "r.key"
	var where []string
	var args tables.Args
	if match != "" {
		from = "FROM words CROSS JOIN records r ON r.key = words.rowid"
		key = "words.rowid"
		where = append(where, "words MATCH "+args.Bind(match))
	}
	first, last := keys(f)
	where = append(where, key+" BETWEEN "+args.Bind(first)+" AND "+args.Bind(last))
	for _, nodes := range selections {
		where = append(where, nodes.Condition(&args))
	}
	if !f.Since.IsZero() {
		where = append(where, "r.filed >= "+args.Bind(f.Since.UnixNano()))
	}
	if !f.Until.IsZero() {
		where = append(where, "r.filed < "+args.Bind(f.Until.UnixNano()))
	}
	if f.Level >= zrelog.Info { // More severe levels are handled by match.
		where = append(where, "r.level <= "+args.Bind(f.Level))
	}
	order := " DESC"
	if f.Oldest {
		order = ""
	}
	limit := f.Most() + 1
	if all {
		limit = -1
	}
	order += " LIMIT " + args.Bind(limit)
	return columns + from + joins + "WHERE " + strings.Join(where, " AND ") + " ORDER BY " + key + order, args
}

// keys returns the first and the last possible key.
func keys(f *store.Filter) (first, last int64) {
	first = 0
	last = math.MaxInt64
	if !f.Since.IsZero() {
		first = keyOf(f.Since)
	}
	if !f.Until.IsZero() {
		last = keyOf(f.Until.Add(maxKeyShift * time.Microsecond))
	}
	if after := keyAt(f.After); !f.After.IsZero() && f.Oldest {
		first = max(first, after+1)
	} else if !f.After.IsZero() {
		last = min(last, after-1)
	}
	return first, last
}

func keyOf(t time.Time) int64 { return min(max(t.UnixMicro(), 0), maxMicros) * slots }

func keyAt(c store.Cursor) int64 { return min(max(c.At, 0), maxMicros)*slots + c.Seq%slots }

func cursorAt(key int64) store.Cursor { return store.Cursor{At: key / slots, Seq: key % slots} }

// match returns the search in the full-text index, which may be empty. some is false if f
// only names groups that were never stored.
func (s *Store) match(ctx context.Context, f *store.Filter, selections []*tables.Selection) (match string, some bool, err error) {
	var all []string
	one := func(tag string, numbers []int64) {
		any := make([]string, len(numbers))
		for i, n := range numbers {
			any[i] = `"` + tag + strconv.FormatInt(n, 10) + `"`
		}
		all = append(all, "("+strings.Join(any, " OR ")+")")
	}
	for _, nodes := range selections {
		switch {
		case nodes.IsLarge:
		case nodes.Role == tables.Peer:
			one(tagPeer, nodes.Numbers)
		default:
			one(tagNode, nodes.Numbers)
		}
	}
	if len(f.Groups) > 0 {
		n, err := tables.Groups(ctx, reader{s.read}, f.Groups, "SELECT id, name FROM groups WHERE name = ?")
		if err != nil || len(n) == 0 {
			return "", false, err
		}
		one(tagGroup, n)
	}
	if len(f.Events) > 0 {
		var n []int64
		for _, e := range f.Events {
			n = append(n, int64(e))
		}
		one(tagEvent, n)
	}
	if f.Level > 0 && f.Level < zrelog.Info {
		var n []int64
		for l := range f.Level + 1 {
			n = append(n, int64(l))
		}
		one(tagLevel, n)
	}
	if _, terms := scanned(f); len(terms) > 0 {
		all = append(all, store.Expression(terms, " AND ", " OR ", func(t store.Term) string {
			return `"` + t.Word + `"` + map[bool]string{true: "*"}[t.Prefix]
		}))
	}
	return strings.Join(all, " AND "), true, nil
}
