package store

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// Limits of a Filter.
const (
	// DefaultLimit applies if Filter.Limit is zero. MaxLimit is the maximum.
	DefaultLimit = 100
	MaxLimit     = 10_000
	// MaxChoices is the maximum number of nodes, peers, groups, events or exclusions.
	MaxChoices = 256
	// MaxTerms is the maximum number of words in Filter.Text.
	MaxTerms = 32
)

// Filter selects records. A record must match every field that is set, and any one of the values in
// a list. The zero Filter selects the newest records.
type Filter struct {
	// Since (inclusive) and Until (exclusive) limit the filing time. The zero time means no limit.
	Since, Until time.Time
	// Nodes are the reporting nodes, and Peers the nodes that the records are about.
	Nodes, Peers []zre.ID
	// NodeNames and PeerNames add to Nodes and Peers in the SQLite and PostgreSQL stores. Each is an
	// ID, a name, a name for which SameWords is true, or an ID prefix, whichever matches first. A name
	// covers all runs that used it. If one matches nothing, Query returns ErrUnknownNode.
	NodeNames, PeerNames []string
	// Groups are group names. A name without an exact match selects the groups for which SameWords is
	// true.
	Groups []string
	Events []zrelog.Event
	// Level is the least severe level to include, so Warning includes Error. Zero selects all
	// levels.
	Level zrelog.Level
	// Text contains words that must all occur in the record's text or attributes, ignoring case,
	// accents and color codes. A trailing * makes a word match as a prefix. In Chinese, Japanese and
	// other scripts without spaces, parts of words also match. See Terms. The SQLite and PostgreSQL
	// stores match words that are in double quotes, or joined by punctuation as in 10.0.0.7, only if
	// they are adjacent and in order. They match key=value only if the words are in that key's value,
	// in an attribute or in logfmt or JSON inside a text. They also find a number in the attributes that
	// have its value, so 19.90 finds 19.9.
	Text string
	// Not makes the SQLite and PostgreSQL stores leave out the records that any of these searches would find as Text.
	Not []string

	// Oldest sorts the oldest records first, instead of the newest. Records in the same microsecond
	// have an arbitrary but stable order.
	Oldest bool
	// Limit is the maximum number of records in a Page. If zero, it is DefaultLimit.
	Limit int
	// After starts the page after this cursor, in the selected order.
	After Cursor
	// Timeout, unless it is zero, lets the SQLite and PostgreSQL stores interrupt a search after about this long, and
	// return what they have found. See Page.Stop.
	Timeout time.Duration
}

// Check validates f, for use by Store implementations. The error matches ErrFilter.
func (f *Filter) Check() error {
	for name, n := range map[string]int{
		"nodes": len(f.Nodes) + len(f.NodeNames), "peers": len(f.Peers) + len(f.PeerNames),
		"groups": len(f.Groups), "events": len(f.Events), "exclusions": len(f.Not),
	} {
		if n > MaxChoices {
			return fmt.Errorf("%w: %d %s, but the limit is %d", ErrFilter, n, name, MaxChoices)
		}
	}
	if f.Limit < 0 || f.Limit > MaxLimit {
		return fmt.Errorf("%w: limit is %d, expected 1 to %d, or 0 for the default of %d", ErrFilter, f.Limit, MaxLimit, DefaultLimit)
	}
	if !f.Since.IsZero() && !f.Until.IsZero() && f.Until.Before(f.Since) {
		return fmt.Errorf("%w: the end time (%s) is before the start time (%s)", ErrFilter, f.Until.Format(time.RFC3339), f.Since.Format(time.RFC3339))
	}
	for _, search := range append([]string{f.Text}, f.Not...) {
		if err := checkSearch(search); err != nil {
			return err
		}
	}
	return nil
}

func checkSearch(text string) error {
	if len(text) > zrelog.MaxText {
		return fmt.Errorf("%w: %d bytes of text, but the limit is %d", ErrFilter, len(text), zrelog.MaxText)
	}
	switch terms := Terms(text); {
	case text != "" && len(terms) == 0:
		return fmt.Errorf("%w: %.40q contains no words: only letters and digits can be searched for", ErrFilter, text)
	case len(terms) > MaxTerms:
		return fmt.Errorf("%w: %d words, but the limit is %d", ErrFilter, len(terms), MaxTerms)
	}
	return nil
}

// Most returns the page size that applies: Limit, or DefaultLimit if that is zero.
func (f *Filter) Most() int {
	if f.Limit == 0 {
		return DefaultLimit
	}
	return f.Limit
}
