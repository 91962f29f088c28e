package sqlite

import (
	"context"
	"database/sql"
	"encoding/json"
	"slices"

	"github.com/zyremesh/go-zyre/internal/zrelog/jsonstring"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
)

// Version 3 has a row for each record, whose key is its filing time in µs times slots, plus a counter. Further records
// of that microsecond use the keys of later ones, up to maxKeyShift later.
//
// This program only reads such rows, and ignores their full-text index, which is the table words.
const (
	slots       = 1024
	maxKeyShift = 1_000_000
)

// rowColumns selects the columns for scanRow, in the order in which they are stored. The first rowNumbers are numbers.
const (
	rowColumns = "SELECT r.key, r.time, r.received, r.source, r.seq, r.flags, r.level, r.event, r.node, r.peer, r.grp, r.text, r.attrs "
	rowNumbers = 11
)

func scanRow(rows *sql.Rows) (block.Record, error) {
	var n [rowNumbers]int64
	var text string
	var attrs []byte // RawBytes would lock rows while a scan reads a block, and deadlock if it is canceled.
	err := rows.Scan(&n[0], &n[1], &n[2], &n[3], &n[4], &n[5], &n[6], &n[7], &n[8], &n[9], &n[10], &text, &attrs)
	return rowRecord(n, text, attrs), err
}

func rowRecord(n [rowNumbers]int64, text string, attrs []byte) block.Record {
	r := block.Record{
		Place: store.Cursor{At: n[0] / slots, Seq: n[0] % slots}, Time: n[1], Received: n[2], Seq: n[4], Flags: uint8(n[5]),
		Shape: block.Shape{Source: n[3], Level: zrelog.Level(n[6]), Event: zrelog.Event(n[7]), Node: n[8], Peer: n[9], Group: n[10]},
	}
	r.IsFiledLate = store.Filed(&zrelog.Record{Time: r.Time, Received: r.Received}) != r.Time
	r.Content = jsonstring.Append(make([]byte, 0, len(`"",`)+len(text)+len(attrs)), text)
	switch {
	case len(attrs) == 0:
	case attrs[0] == '{' && json.Valid(attrs) && !slices.Contains(attrs, '\n'):
		r.Content = append(append(r.Content, ','), attrs...)
	default: // They would invalidate a whole block.
		r.Content = append(jsonstring.Append(append(r.Content, `,{"damaged":`...), string(attrs)), '}')
	}
	return r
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
	rows, err := v.QueryContext(ctx, rowColumns+"FROM "+v.rows+" r WHERE r.key BETWEEN ? AND ? ORDER BY r.key "+c.direction(),
		min(first, block.MaxMicros)*slots, max(last, 0)*slots+slots-1)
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
