package logcmd

import (
	"encoding/csv"
	"io"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zrelog"
)

// recordColumns are the fields of a JSON record, in order.
var recordColumns = []string{
	"time", "received", "level", "event", "node", "name", "peer", "group", "text", "attrs", "run", "seq", "replayed", "cut",
}

// recordTable writes records as CSV (RFC 4180) with a header row. Text from nodes is escaped so
// that spreadsheets and terminals do not interpret it.
type recordTable struct{ w *csv.Writer }

// newRecordTable buffers the header, so that nothing is printed before the first flush.
func newRecordTable(w io.Writer) *recordTable {
	t := &recordTable{w: csv.NewWriter(w)}
	_ = t.w.Write(recordColumns) // flush reports the error.
	return t
}

func (t *recordTable) record(r *zrelog.Record) {
	attrs := ""
	if len(r.Attrs) > 0 {
		attrs = jsonText(r.Attrs)
	}
	row := []string{
		jsonTime(r.Time), jsonTime(r.Received), r.Level.String(), r.Event.String(), jsonID(r.Node), cell(r.Name),
		jsonID(r.Peer), cell(r.Group), cell(r.Text), cell(attrs), strconv.FormatInt(r.Run, 10), strconv.FormatUint(r.Seq, 10),
		strconv.FormatBool(r.Replayed), strconv.FormatBool(r.Cut),
	}
	_ = t.w.Write(row) // flush reports the error.
}

func cell(s string) string { return usertext.Cell(usertext.Lines(s)) }

func (t *recordTable) flush() error {
	t.w.Flush()
	return t.w.Error()
}
