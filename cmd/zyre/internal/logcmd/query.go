package logcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

func newLogQuery() *cobra.Command {
	var from storeFlags
	var which filterFlags
	var form recordForm
	var limit int
	var first, fold bool
	cmd := &cobra.Command{
		Use:   "query",
		Short: "Search a stored log",
		Long: `Print the records that match all flags, in the order of time: the last --limit
of them, or the first with --first. If a flag is repeated, one of its values
must match.`,
		Example: `  zyre log query --db mesh.db --since 1h --level warning
  zyre log query --db mesh.db --node alice --peer bob --event enter,exit
  zyre log query --db mesh.db --since 1d --fold
  zyre log query --db mesh.db --text 'connection refu*' --csv > refused.csv`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case limit < 1:
				return console.Usagef("--limit %d: want 1 or more", limit)
			case form.json && form.csv:
				return console.Usagef("--json or --csv, not both")
			}
			return from.reading(cmd, func(ctx context.Context, s store.Store) error {
				f, err := which.filter(ctx, s)
				if err != nil {
					return err
				}
				if fold && !form.json && !form.csv {
					return foldLog(ctx, s, f, limit, first, cmd.OutOrStdout())
				}
				out := form.printer(cmd.OutOrStdout())
				more, err := upTo(ctx, s, f, limit, first, func(e *store.Entry) { out.record(&e.Record) })
				if err := errors.Join(err, out.flush()); err != nil {
					return err
				}
				if more {
					_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "There are more: these are the %s %d; --limit has more of them.\n",
						map[bool]string{true: "first", false: "last"}[first], limit)
				}
				return nil
			})
		},
	}
	from.add(cmd)
	which.add(cmd)
	cmd.Flags().IntVar(&limit, "limit", store.DefaultLimit, "print at most `N` records")
	cmd.Flags().BoolVar(&first, "first", false, "the first ones instead of the last")
	addFold(cmd, &fold)
	form.add(cmd)
	return cmd
}

// upTo calls see for at most limit records, the first or the last ones by time, and
// reports whether there are more.
func upTo(ctx context.Context, s store.Store, f store.Filter, limit int, first bool, see func(*store.Entry)) (more bool, err error) {
	if f.Oldest = first; !first {
		var from store.Cursor
		if from, more, err = placeOf(ctx, s, f, limit); err != nil || from.IsZero() {
			return false, err
		}
		f.Oldest, f.After = true, store.Cursor{At: from.At, Seq: from.Seq - 1}
	}
	n := 0
	for e, err := range store.All(ctx, s, f) {
		if err != nil {
			return false, err
		}
		if n == limit {
			return true, nil
		}
		see(&e)
		n++
	}
	return more, nil
}

// placeOf returns the place of the last record but limit, and whether there are more
// before it. It keeps one record in memory.
func placeOf(ctx context.Context, s store.Store, f store.Filter, limit int) (place store.Cursor, more bool, err error) {
	f.Limit = limit + 1
	n := 0
	for e, err := range store.All(ctx, s, f) {
		if err != nil {
			return store.Cursor{}, false, err
		}
		if n == limit {
			return place, true, nil
		}
		place = e.Place
		n++
	}
	return place, false, nil
}

func newLogExport() *cobra.Command {
	var from storeFlags
	var which filterFlags
	form := recordForm{json: true}
	cmd := &cobra.Command{
		Use:   "export [FILE]",
		Short: "Export a stored log for other programs",
		Long: `Write all records that match the flags, oldest first, to a file or to standard
output: one JSON object per line, or CSV. Newer records that are stored
meanwhile are included. A file is replaced once it is complete.`,
		Example: `  zyre log export --db mesh.db mesh.jsonl
  zyre log export --db mesh.db --csv --since 7d week.csv
  zyre log export --db mesh.db --event exit | jq -r .attrs.reason`,
		Args: cli.Paths(0, 1, "at most one FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			form.json = !form.csv
			return from.reading(cmd, func(ctx context.Context, s store.Store) error {
				f, err := which.filter(ctx, s)
				if err != nil {
					return err
				}
				f.Oldest = true
				write := func(w io.Writer) error {
					out := form.printer(w)
					for e, err := range store.All(ctx, s, f) {
						if err != nil {
							return errors.Join(err, out.flush())
						}
						out.record(&e.Record)
					}
					return out.flush()
				}
				if len(args) == 0 || args[0] == "-" {
					return write(cmd.OutOrStdout())
				}
				return savefile.Write(args[0], 0o600, write)
			})
		},
	}
	from.add(cmd)
	which.add(cmd)
	cmd.Flags().BoolVar(&form.csv, "csv", false, "write CSV instead of JSON")
	return cmd
}

// recordForm is the output format of records.
type recordForm struct{ json, csv bool }

func (f *recordForm) add(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&f.json, "json", "j", false, "print one JSON object per line")
	cmd.Flags().BoolVar(&f.csv, "csv", false, "print a table of comma-separated values")
}

func (f *recordForm) printer(w io.Writer) *recordPrinter {
	p := &recordPrinter{out: console.NewPrinter(w, f.json), pal: console.PaletteOf(w)}
	if f.csv {
		p.table = newRecordTable(p.out.W)
	}
	return p
}

// recordPrinter prints records in one of the forms.
type recordPrinter struct {
	out   *console.Printer
	pal   console.Palette
	table *recordTable // nil if not CSV
	day   string       // of the record before
}

func (p *recordPrinter) record(r *zrelog.Record) {
	switch {
	case p.table != nil:
		p.table.record(r)
	case p.out.JSON:
		p.out.Object(jsonRecordOf(r))
	default:
		p.dayOf(collectedAt(r))
		p.out.Linef("%s", recordLine(r, p.pal))
	}
}

// dayOf prints the date when a new day begins, because lines have only the time.
func (p *recordPrinter) dayOf(t time.Time) {
	if day := t.Local().Format(time.DateOnly); day != p.day {
		p.day = day
		p.out.Linef("%s", p.pal.Faint("-- "+day+" --"))
	}
}

func (p *recordPrinter) flush() error {
	if p.table != nil {
		if err := p.table.flush(); err != nil {
			return err
		}
	}
	return p.out.Flush()
}
