package sqlite

import (
	"context"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

const (
	// groupSize is how many records one statement inserts. For each statement, SQLite builds a temporary table
	// for the condition of the index presences.
	groupSize = 8

	recordColumns = 13
	recordValues  = "(?,?,?,?,?,?,?,?,?,?,?,?,?)"
	insertRecord  = "INSERT INTO records(key, time, received, source, seq, flags, level, event, node, peer, grp, text, attrs) " +
		"VALUES" + recordValues
)

var insertRecords = insertRecord + strings.Repeat(","+recordValues, groupSize-1)

type recordRow struct {
	tables.Columns

	key int64
}

// insertGroup inserts the records with these indexes, at most groupSize, and adds them to w.rows.
func (w *writer) insertGroup(ctx context.Context, records []zrelog.Record, group []int) error {
	w.args = w.args[:0]
	for _, i := range group {
		r := &records[i]
		row, err := w.ids.Columns(ctx, r)
		if err != nil {
			return err
		}
		at := micros(r)
		key := max(w.next[at], at*slots)
		w.next[at] = key + 1
		w.rows = append(w.rows, recordRow{row, key})
		w.args = append(w.args, key, r.Time, r.Received, row.Source, int64(r.Seq), row.Flags, int64(r.Level), int64(r.Event),
			row.Node, row.Peer, row.Group, r.Text, row.Attrs)
	}
	if len(group) == groupSize {
		if err := w.exec(ctx, insertRecords, w.args...); sqlitefile.Code(err) != sqlitefile.Constraint {
			return err
		}
	}
	rows := w.rows[len(w.rows)-len(group):]
	for n, i := range group {
		if err := w.insertRow(ctx, &rows[n], w.args[n*recordColumns:][:recordColumns]); err != nil {
			return err
		}
		w.next[micros(&records[i])] = rows[n].key + 1
	}
	return nil
}

// insertRow inserts one row. If its key is in use, it gets the next free one.
func (w *writer) insertRow(ctx context.Context, row *recordRow, args []any) error {
	for {
		err := w.exec(ctx, insertRecord, args...)
		if sqlitefile.Code(err) != sqlitefile.Constraint {
			return err
		}
		row.key, err = w.freeKey(ctx, row.key)
		if err != nil {
			return err
		}
		args[0] = row.key
	}
}
