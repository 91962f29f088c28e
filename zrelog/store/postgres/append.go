package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

const (
	// maxKnown is how many entries a cache may have before it is emptied.
	maxKnown = 1 << 16
	// rowBytes is about what a record takes besides its texts.
	rowBytes = 400

	flagCut, flagReplayed = 1, 2
)

// batch is the columns of records to be inserted.
type batch struct {
	filed, time, received, seq            []int64
	source, node, peer, group, size       []int32
	flags, level, event                   []int16
	text, words                           []string
	attrs                                 []*string
	minutes                               map[minute]tally
	came                                  map[hour]int64  // records received
	last                                  map[int32]int64 // the largest seq of each source
	minute, minuteNode                    []int32
	minuteLevel, minuteEvent              []int16
	minuteRecords, minuteLost, minuteSize []int64
}

// minute is a row of the table minutes, tally what is counted there.
type minute struct {
	at, node     int32
	level, event int16
}
type tally struct{ records, lost, size int64 }

// hour is a row of the table arrivals.
type hour struct{ at, node int32 }

const insertRecords = `INSERT INTO records(filed, time, received, seq, source, node, peer, grp, size, flags, level, event, text, attrs, words)
SELECT f, t, rc, sq, so, n, p, g, sz, fl, l, e, tx, a::json, array_to_tsvector(string_to_array(w, ' '))
FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::bigint[], $5::int[], $6::int[], $7::int[], $8::int[], $9::int[],
	$10::smallint[], $11::smallint[], $12::smallint[], $13::text[], $14::text[], $15::text[])
	AS u(f, t, rc, sq, so, n, p, g, sz, fl, l, e, tx, a, w)`

// insertMinutes locks rows in a fixed order, so that two collectors can't deadlock.
const insertMinutes = `INSERT INTO minutes AS m (minute, node, level, event, records, lost, size)
SELECT * FROM unnest($1::int[], $2::int[], $3::smallint[], $4::smallint[], $5::bigint[], $6::bigint[], $7::bigint[])
ON CONFLICT (minute, node, level, event) DO UPDATE SET
	records = m.records + excluded.records, lost = m.lost + excluded.lost, size = m.size + excluded.size`

const insertArrivals = "INSERT INTO arrivals AS a (hour, node, records) VALUES($1, $2, $3) " +
	"ON CONFLICT (hour, node) DO UPDATE SET records = a.records + excluded.records"

// Append implements store.Store, in one transaction.
func (s *Store) Append(ctx context.Context, records []zrelog.Record) error {
	if err := s.writable(ctx); err != nil || len(records) == 0 {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if stored, err := s.storedBefore(ctx, records); stored || err != nil {
		return s.wrapError(err)
	}
	for attempt := 1; ; attempt++ {
		err := s.append(ctx, records)
		if !errors.Is(err, errForgotten) || attempt == maxAttempts {
			return s.wrapError(err)
		}
		s.ids = newIDs()
	}
}

// maxAttempts is how often a batch is stored again because its row numbers were removed.
const maxAttempts = 5

// append stores a batch. It returns errForgotten if a number of s.ids is out of date.
func (s *Store) append(ctx context.Context, records []zrelog.Record) error {
	b := batch{minutes: map[minute]tally{}, came: map[hour]int64{}, last: map[int32]int64{}}
	for i := range records {
		if err := s.add(ctx, &b, &records[i]); err != nil {
			return err
		}
	}
	b.count()
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback(ctx) }() // If it fails, the connection is closed, which rolls back too.
	if err := s.insert(ctx, tx, &b); err != nil {
		return err
	}
	return s.commit(ctx, tx, records)
}

// insert adds a batch to the tables.
func (s *Store) insert(ctx context.Context, tx pgx.Tx, b *batch) error {
	if err := s.lockRows(ctx, tx, b); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, insertRecords, b.filed, b.time, b.received, b.seq, b.source, b.node, b.peer, b.group, b.size,
		b.flags, b.level, b.event, b.text, b.attrs, b.words); err != nil {
		return err
	}
	for _, source := range slices.Sorted(maps.Keys(b.last)) {
		if _, err := tx.Exec(ctx, "UPDATE sources SET last = greatest(last, $1) WHERE id = $2", b.last[source], source); err != nil {
			return err
		}
	}
	for _, h := range slices.SortedFunc(maps.Keys(b.came), func(x, y hour) int { return cmp.Or(cmp.Compare(x.at, y.at), cmp.Compare(x.node, y.node)) }) {
		if _, err := tx.Exec(ctx, insertArrivals, h.at, h.node, b.came[h]); err != nil {
			return err
		}
	}
	_, err := tx.Exec(ctx, insertMinutes, b.minute, b.minuteNode, b.minuteLevel, b.minuteEvent, b.minuteRecords, b.minuteLost, b.minuteSize)
	return err
}

// writable returns an error if the database can't be written.
func (s *Store) writable(ctx context.Context) error {
	switch {
	case s.closed.Load():
		return store.ErrClosed
	case ctx.Err() != nil:
		return ctx.Err()
	case s.readOnly:
		return fmt.Errorf("postgres: %w: it was opened for reading", store.ErrReadOnly)
	}
	return nil
}

// add adds a record to the columns of b.
func (s *Store) add(ctx context.Context, b *batch, r *zrelog.Record) error {
	node, err := s.node(ctx, r.Node, r.Name)
	if err != nil {
		return err
	}
	source, err := number(ctx, s, s.ids.sources, run{node, r.Run, r.Name}, "sources(node, run, name)", "node = $1 AND run = $2 AND name = $3", node, r.Run, r.Name)
	if err != nil {
		return err
	}
	b.last[source] = max(b.last[source], int64(min(r.Seq, math.MaxInt64)))
	var peer, group int32
	if !r.Peer.IsZero() {
		name := ""
		if r.Event == zrelog.Enter {
			name = r.Text
		}
		if peer, err = s.node(ctx, r.Peer, name); err != nil {
			return err
		}
	}
	if r.Group != "" {
		if group, err = number(ctx, s, s.ids.groups, r.Group, "groups(name)", "name = $1", r.Group); err != nil {
			return err
		}
	}
	flags := int16(0)
	if r.Cut {
		flags |= flagCut
	}
	if r.Replayed {
		flags |= flagReplayed
	}
	var attrs *string
	if len(r.Attrs) > 0 {
		text := string(store.AppendAttrs(nil, r.Attrs))
		attrs = &text
	}
	words := strings.TrimPrefix(string(store.AppendRecord(nil, r)), " ")
	size := rowBytes + len(r.Text) + 3*len(words)
	if attrs != nil {
		size += len(*attrs)
	}
	filed := store.Filed(r)
	b.filed, b.time, b.received, b.seq = append(b.filed, filed), append(b.time, r.Time), append(b.received, r.Received), append(b.seq, int64(r.Seq))
	b.source, b.node, b.peer, b.group = append(b.source, source), append(b.node, node), append(b.peer, peer), append(b.group, group)
	b.flags, b.level, b.event = append(b.flags, flags), append(b.level, int16(r.Level)), append(b.event, int16(r.Event))
	b.text, b.words, b.attrs, b.size = append(b.text, r.Text), append(b.words, words), append(b.attrs, attrs), append(b.size, int32(size))
	m := minute{minuteOf(filed), node, int16(r.Level), int16(r.Event)}
	t := b.minutes[m]
	t.records++
	t.lost += store.Lost(r)
	t.size += int64(size)
	b.minutes[m] = t
	b.came[hour{int32(store.ArrivalHour(r)), node}]++
	return nil
}

// minuteOf divides like SQL.
func minuteOf(filed int64) int32 { return int32(filed / 60_000_000_000) }

// count fills the columns of minutes.
func (b *batch) count() {
	for _, m := range slices.SortedFunc(maps.Keys(b.minutes), func(x, y minute) int {
		return cmp.Or(cmp.Compare(x.at, y.at), cmp.Compare(x.node, y.node), cmp.Compare(x.level, y.level), cmp.Compare(x.event, y.event))
	}) {
		t := b.minutes[m]
		b.minute, b.minuteNode = append(b.minute, m.at), append(b.minuteNode, m.node)
		b.minuteLevel, b.minuteEvent = append(b.minuteLevel, m.level), append(b.minuteEvent, m.event)
		b.minuteRecords, b.minuteLost, b.minuteSize = append(b.minuteRecords, t.records), append(b.minuteLost, t.lost), append(b.minuteSize, t.size)
	}
}
