package logcmd

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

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
	since, until string
	nodes, peers []string
	groups       []string
	events       []string
	level        string
	searchFlags
}

func (f *filterFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.addTimes(cmd)
	cli.NamesVar(fs, &f.nodes, "node", "", "only records reported by this `node` (a name, ID or ID prefix); may be repeated")
	cli.NamesVar(fs, &f.peers, "peer", "", "only records about this `peer` (a name, ID or ID prefix); may be repeated")
	cli.NamesVar(fs, &f.groups, "group", "", "only records about this `group`; may be repeated")
	fs.StringSliceVar(&f.events, "event", nil, "only these `events`, separated by commas: text (a "+
		"log line), join, leave, enter, exit, send, recv, evasive, silent, heard (a silent peer is "+
		"back), leader, gap (records were lost) or status")
	fs.StringVar(&f.level, "level", "", "only records at this `level` or a more severe one: error, warning, info or debug")
	f.searchFlags.add(cmd)
}

func (f *filterFlags) addTimes(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.StringVar(&f.since, "since", "", "only records since this `time`: an age (90s, 3h, 2d) or a timestamp "+
		"(2026-03-01T12:00:00Z, '2026-03-01 12:00', 12:00)")
	fs.StringVar(&f.until, "until", "", "only records before this `time`")
}

// reading calls work with the log and the filter.
func (f *filterFlags) reading(cmd *cobra.Command, from *storeFlags, work func(context.Context, *salvage.Store, store.Filter) error) error {
	return from.reading(cmd, func(ctx context.Context, s *salvage.Store) error {
		filter, err := f.filter()
		if err != nil {
			return err
		}
		if err := f.check(); err != nil {
			return err
		}
		defer f.printHint(cmd) // after the records, which would scroll it away
		return work(ctx, s, filter)
	})
}

// filter converts the flags to a store filter.
func (f *filterFlags) filter() (store.Filter, error) {
	filter := store.Filter{NodeNames: f.nodes, PeerNames: f.peers, Groups: f.groups, Text: f.text, Not: f.not}
	now := time.Now()
	var err error
	filter.Since, err = parseWhen(f.since, now)
	if err != nil {
		return filter, console.Usagef("--since %q: %w", f.since, err)
	}
	filter.Until, err = parseWhen(f.until, now)
	if err != nil {
		return filter, console.Usagef("--until %q: %w", f.until, err)
	}
	for _, word := range f.events {
		e, err := zrelog.ParseEvent(strings.TrimSpace(word))
		if err != nil {
			return filter, console.Usagef("--event: %w", err)
		}
		filter.Events = append(filter.Events, e)
	}
	if f.level != "" {
		filter.Level, err = zrelog.ParseLevel(f.level)
		if err != nil {
			return filter, console.Usagef("--level: %w", err)
		}
	}
	return filter, nil
}

func beginsID(id zyre.ID, digits string) bool {
	return digits != "" && strings.HasPrefix(id.String(), strings.ToUpper(digits))
}

// timeForms are the accepted formats of a time. Those without a zone are in local time.
var timeForms = []string{time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006-01-02 15:04", "2006-01-02"}

// parseWhen parses a timestamp, or a duration before now. It returns the zero time for "".
func parseWhen(s string, now time.Time) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}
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
