package logcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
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
	level, text  string
}

func (f *filterFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.addTimes(cmd)
	fs.StringArrayVar(&f.nodes, "node", nil, "only records reported by this `node` (a name, ID or ID prefix); may be repeated")
	fs.StringArrayVar(&f.peers, "peer", nil, "only records about this `peer` (a name, ID or ID prefix); may be repeated")
	fs.StringArrayVar(&f.groups, "group", nil, "only records about this `group`; may be repeated")
	fs.StringSliceVar(&f.events, "event", nil, "only these `events`, separated by commas: text (a "+
		"log line), join, leave, enter, exit, send, recv, evasive, silent, heard (a silent peer is "+
		"back), leader, gap (records were lost) or status")
	fs.StringVar(&f.level, "level", "", "only records at this `level` or a more severe one: error, warning, info or debug")
	fs.StringVar(&f.text, "text", "", "only records with all of these `words` in their text or attributes; conn* "+
		"matches words that start with conn")
}

func (f *filterFlags) addTimes(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.StringVar(&f.since, "since", "", "only records since this `time`: an age (90s, 3h, 2d) or a timestamp "+
		"(2026-03-01T12:00:00Z, '2026-03-01 12:00', 12:00)")
	fs.StringVar(&f.until, "until", "", "only records before this `time`")
}

// filter converts the flags to a store filter, resolving node names in s.
func (f *filterFlags) filter(ctx context.Context, s store.Store) (store.Filter, error) {
	filter := store.Filter{Groups: f.groups, Text: f.text}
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
	if len(f.nodes)+len(f.peers) == 0 {
		return filter, nil
	}
	all, err := s.Nodes(ctx)
	if err != nil {
		return filter, err
	}
	filter.Nodes, err = findLogged(all, f.nodes)
	if err == nil {
		filter.Peers, err = findLogged(all, f.peers)
	}
	return filter, err
}

// findLogged resolves the names, IDs and ID prefixes in whom. A name matches every node that used
// it, because a node gets a new ID when it restarts.
func findLogged(all []store.Node, whom []string) (ids []zyre.ID, err error) {
	for _, who := range whom {
		if id, err := zyre.ParseID(who); err == nil {
			ids = append(ids, id) // an unknown ID finds no records
			continue
		}
		n := len(ids)
		for _, meant := range []func(store.Node) bool{
			func(node store.Node) bool { return node.Name == who },
			func(node store.Node) bool { return store.SameWords(node.Name, who) },
			func(node store.Node) bool { return beginsID(node.ID, who) },
		} {
			for _, node := range all {
				if meant(node) {
					ids = append(ids, node.ID)
				}
			}
			if len(ids) > n {
				break
			}
		}
		if len(ids) == n {
			return nil, fmt.Errorf("no node in the log has the name or ID prefix %q; run \"zyre log stats\" to list the nodes", who)
		}
	}
	slices.SortFunc(ids, zyre.ID.Compare)
	return slices.Compact(ids), nil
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
