package logcmd

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/story"
)

func addFold(cmd *cobra.Command, fold *bool) {
	cmd.Flags().BoolVar(fold, "fold", false, "merge related records into one line, such as all reports "+
		"that the same node went offline")
}

// foldPrinter prints merged records, as the live page shows them.
type foldPrinter struct {
	out         *console.Printer
	pal         console.Palette
	days        recordPrinter
	last        int64                // the ID of the latest row printed
	printedRows map[int64]printedRow // the content of the rows when they were printed
}

// printedRow is the printed content of a row.
type printedRow struct {
	kind  story.Kind
	nodes int
	text  string
	last  int64 // ns: its latest report
}

// reprintInterval is how often a row is printed again while its text keeps changing.
const reprintInterval = 10 * time.Second

// isOutdated reports whether a row that was printed as p must be printed again.
func (p printedRow) isOutdated(current printedRow, now time.Time) bool {
	if p.kind != current.kind || p.nodes != current.nodes {
		return current.kind != story.Visits
	}
	isSettled := now.UnixNano()-current.last >= int64(foldDelay)
	return p.text != current.text && (isSettled || current.last-p.last >= int64(reprintInterval))
}

func newFoldPrinter(out *console.Printer, pal console.Palette) *foldPrinter {
	return &foldPrinter{out: out, pal: pal, days: recordPrinter{out: out, pal: pal}, printedRows: map[int64]printedRow{}}
}

func (p *foldPrinter) row(r *story.Row) {
	at := time.Unix(0, r.At)
	p.days.dayOf(at)
	line := p.pal.Faint(at.Local().Format(time.TimeOnly)) + " " + console.Escape(r.Who()+r.What())
	if detail := r.Detail(); detail != "" {
		line += "  " + p.pal.Faint(console.Escape(detail))
	}
	p.out.Linef("%s", line)
}

// settled prints the rows that are no longer receiving reports, and reprints those that have
// changed.
func (p *foldPrinter) settled(s *story.Story, now time.Time) (printed int) {
	rows := s.Rows()
	for _, r := range rows {
		if r.ID > p.last && now.UnixNano()-r.Last < int64(foldDelay) {
			break
		}
		before, wasPrinted := p.printedRows[r.ID]
		current := printedRow{r.Kind, len(r.Nodes), r.Text, r.Last}
		if r.ID > p.last || (wasPrinted && before.isOutdated(current, now)) {
			p.row(r)
			p.last = max(p.last, r.ID)
			p.printedRows[r.ID] = current
			printed++
		}
	}
	for id := range p.printedRows {
		if len(rows) == 0 || id < rows[0].ID {
			delete(p.printedRows, id)
		}
	}
	return printed
}

// foldDelay is how long a row must go without new reports before it is printed.
const foldDelay = time.Second

// foldLog merges the records that match f into rows, and prints the first or last limit rows.
func foldLog(ctx context.Context, s store.Store, f store.Filter, limit int, first bool, w io.Writer) error {
	nodes, err := s.Nodes(ctx)
	if err != nil {
		return err
	}
	names := make(map[zre.ID]string, len(nodes))
	for _, node := range nodes {
		names[node.ID] = node.Name
	}
	timeline, end := story.New(), int64(0)
	hasEnter := false
	f.Oldest = true
	f.Limit = 0
	for e, err := range store.All(ctx, s, f) {
		if err != nil {
			return err
		}
		if c, ok := story.ChangeOf(&e.Record); ok {
			if c.Text == "" && c.Event != zrelog.Text {
				c.Text = names[c.Peer] // the filter may exclude every record that names it
			}
			hasEnter = hasEnter || c.Event == zrelog.Enter
			timeline.Add(&c)
			end = max(end, c.At)
		}
	}
	timeline.Settle(end + int64(2*time.Second))
	// A Story infers a connection from any record of a new node, but the filter has not asked for it.
	rows := slices.DeleteFunc(slices.Clone(timeline.Rows()), func(r *story.Row) bool { return r.Kind == story.Came && !hasEnter })
	if n := len(rows) - limit; n > 0 && first {
		rows = rows[:limit]
	} else if n > 0 {
		rows = rows[n:]
	}
	p := newFoldPrinter(console.NewPrinter(w, false), console.PaletteOf(w))
	for _, r := range rows {
		p.row(r)
	}
	return p.out.Flush()
}

// fold prints merged rows instead of individual records, until ctx is done.
func (s *tailSink) fold(ctx context.Context) {
	tick := time.NewTicker(foldDelay / 4)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-tick.C:
			if isAtLimit := s.printSettled(now); isAtLimit {
				s.stop()
				return
			}
		}
	}
}

// printSettled prints the rows that are complete at the given time, unless the limit has been reached.
func (s *tailSink) printSettled(now time.Time) (isAtLimit bool) {
	s.hold.Lock()
	defer s.hold.Unlock()
	if s.limit == 0 || s.printed < s.limit {
		s.timeline.Settle(now.UnixNano())
		s.printed += s.facts.settled(s.timeline, now)
		_ = s.out.Flush() // The stream stops the command.
	}
	return s.limit > 0 && s.printed >= s.limit
}

// learn merges a record into the rows. The caller must hold s.hold.
func (s *tailSink) learn(r *zrelog.Record) {
	if c, ok := story.ChangeOf(r); ok {
		s.timeline.Add(&c)
	}
}
