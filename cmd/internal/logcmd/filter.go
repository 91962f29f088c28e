package logcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/zrelog/salvage"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zyre"
)

// filterFlags select records of a log.
type filterFlags struct {
	parsed store.Filter // without the events and the searches
	events []string
	searchFlags
}

func (f *filterFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.addTimes(cmd)
	cli.NamesVar(fs, &f.parsed.NodeNames, "node", "", "only records reported by this `node` (a name, ID or ID prefix); may be repeated")
	cli.NamesVar(fs, &f.parsed.PeerNames, "peer", "", "only records about this `peer` (a name, ID or ID prefix); may be repeated")
	cli.NamesVar(fs, &f.parsed.Groups, "group", "", "only records about this `group`; may be repeated")
	fs.StringSliceVar(&f.events, "event", nil, "only these `events`, separated by commas: text (a "+
		"log line), join, leave, enter, exit, send, recv, evasive, silent, heard (a silent peer is "+
		"back), leader, gap (records were lost) or status")
	levelVar(fs, &f.parsed.Level, "only records at this `level` or a more severe one: error, warning, info or debug")
	f.searchFlags.add(cmd)
}

func (f *filterFlags) addTimes(cmd *cobra.Command) {
	fs := cmd.Flags()
	timeVar(fs, &f.parsed.Since, "since", "only records since this `time`: an age (90s, 3h, 2d) or a timestamp "+
		"(2026-03-01T12:00:00Z, '2026-03-01 12:00', 12:00)")
	timeVar(fs, &f.parsed.Until, "until", "only records before this `time`")
}

func timeVar(fs *pflag.FlagSet, to *time.Time, name, usage string) {
	cli.ParsedVar(fs, name, "", usage, func(text string) (err error) {
		*to, err = parseWhen(text, time.Now())
		return err
	})
}

func levelVar(fs *pflag.FlagSet, to *zrelog.Level, usage string) {
	cli.ParsedVar(fs, "level", "", usage, func(text string) (err error) {
		*to, err = zrelog.ParseLevel(text)
		return err
	})
}

// parseEvents parses the values of --event.
func parseEvents(words []string) (events []zrelog.Event, _ error) {
	for _, word := range words {
		e, err := zrelog.ParseEvent(strings.TrimSpace(word))
		if err != nil {
			return nil, console.Usagef("--event: %w", err)
		}
		events = append(events, e)
	}
	return events, nil
}

// reading calls work with the log and the filter.
func (f *filterFlags) reading(cmd *cobra.Command, from *storeFlags, work func(context.Context, *salvage.Store, store.Filter) error) error {
	return from.reading(cmd, func(ctx context.Context, s *salvage.Store) (err error) {
		filter := f.parsed
		filter.Text = f.text
		filter.Not = f.not
		filter.Events, err = parseEvents(f.events)
		if err := cmp.Or(err, f.check()); err != nil {
			return err
		}
		defer f.printHint(cmd) // after the records, which would scroll it away
		return work(ctx, s, filter)
	})
}

func beginsID(id zyre.ID, digits string) bool {
	return digits != "" && strings.HasPrefix(id.String(), strings.ToUpper(digits))
}

// timeForms are the accepted formats of a time. Those without a zone are in local time.
var timeForms = []string{time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006-01-02 15:04", "2006-01-02"}

// parseWhen parses a timestamp, or a duration before now.
func parseWhen(s string, now time.Time) (time.Time, error) {
	span := strings.TrimPrefix(s, "-")
	if d, err := usertext.ParseDuration(span); err == nil && d >= 0 && strings.ContainsFunc(span, unicode.IsLetter) { // a bare number is not a duration
		return now.Add(-d), nil
	}
	for _, form := range timeForms {
		if t, err := time.ParseInLocation(form, s, time.Local); err == nil {
			return t, nil
		}
	}
	for _, form := range []string{"15:04", "15:04:05"} { // a time without a date means today
		if t, err := time.ParseInLocation(form, s, time.Local); err == nil {
			y, m, d := now.Local().Date()
			return time.Date(y, m, d, t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.Local), nil
		}
	}
	return time.Time{}, fmt.Errorf("expected an age such as 90s, 3h or 2d, or a time such as 2026-03-01T12:00:00Z, " +
		"\"2026-03-01 12:00\" or 12:00")
}
