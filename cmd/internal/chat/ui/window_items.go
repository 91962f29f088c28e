package ui

import (
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

type itemKind int

const (
	messageItem itemKind = iota
	foundItem            // a message that /search has found
	noticeItem
	listItem // a line of the answer to a command
	linkItem
)

// An item is a part of the conversation in a window. It takes one row or more.
type item struct {
	kind    itemKind
	key     string    // the same each time that the conversation is read
	at      time.Time // when it appeared, which determines its position
	text    string
	message *talk.Message

	isUnstored    bool // the history had no room for the message, so only this item shows it
	startsDay     bool
	isFirstUnread bool
	endsEarlier   bool // it is the last of an earlier history
}

// interleave merges other items into a room's items by time. If only the end of the room is loaded, it
// omits other items that are older than that part.
func interleave(room, others []item, isComplete bool) []item {
	// The room's order takes precedence, so no item may have a later time than the next.
	for i := len(room) - 2; i >= 0; i-- {
		if room[i].at.After(room[i+1].at) {
			room[i].at = room[i+1].at
		}
	}
	slices.SortStableFunc(others, func(a, b item) int { return a.at.Compare(b.at) })
	all := make([]item, 0, len(room)+len(others))
	for i, it := range room {
		for len(others) > 0 && others[0].at.Before(it.at) {
			if i > 0 || isComplete {
				all = append(all, others[0])
			}
			others = others[1:]
		}
		all = append(all, it)
	}
	all = append(all, others...)
	for i := range all {
		all[i].startsDay = i == 0 || !isSameDay(all[i-1].at, all[i].at)
	}
	return all
}

// A layout breaks items into rows.
type layout struct {
	style     *Style
	room      string
	width     int // columns available for the conversation
	linkWidth int // a link may cover the side column, so that it can be copied; 0 hides links
}

func (l layout) rows(it item) (rows []string) {
	if it.startsDay {
		rows = append(rows, l.rule(l.style.dayLine(it.at), l.style.Faint))
	}
	if it.isFirstUnread {
		rows = append(rows, l.rule(l.style.unreadLine(), l.style.Alarm))
	}
	switch it.kind {
	case noticeItem:
		return append(rows, l.wrap(l.style.Faint(it.at.Format(timeOfDay)+" * "), it.text)...)
	case listItem:
		return append(rows, l.wrap("", it.text)...)
	case linkItem:
		if l.linkWidth == 0 {
			return rows
		}
		return append(rows, strings.Split(ansi.Hardwrap(console.Escape(it.text), l.linkWidth, false), "\n")...)
	}
	rows = append(rows, l.messageRows(it)...)
	if it.endsEarlier {
		rows = append(rows, l.rule(l.style.earlierLine(), l.style.Faint))
	}
	return rows
}

func (l layout) messageRows(it item) []string {
	m := *it.message
	if it.kind == foundItem {
		m = l.style.individually(m)
	}
	lines := l.style.message(m, l.room)
	if m.State != "" {
		lines[len(lines)-1] += l.style.Faint(" · ") + l.style.state(m)
	}
	if m.Unreceived {
		lines[len(lines)-1] += l.style.Faint(" · ") + l.style.Alarm("not received yet")
	}
	var rows []string
	switch {
	case it.kind == foundItem:
		rows = l.wrap(l.style.Faint("found "), l.style.stamp(m, shortDate)+earlierMark(m)+" "+lines[0])
	case !isSameDay(m.Time, it.at): // delivered on a later day, so show the date
		rows = l.wrap("", l.style.stamp(m, shortDate)+" "+lines[0])
	default:
		rows = l.wrap(l.style.stamp(m, timeOfDay)+" ", lines[0])
	}
	for _, line := range lines[1:] {
		rows = append(rows, l.wrap(indent, line)...)
	}
	return rows
}

// wrap breaks a line between words. The first row begins with lead, and the others are indented.
func (l layout) wrap(lead, line string) []string {
	if ansi.StringWidth(lead+line) <= l.width {
		return []string{lead + line}
	}
	width := max(1, l.width-len(indent))
	// Wrap would break flags and paths at their hyphens. No escaped text has this noncharacter.
	const hyphen = "\ufdd3"
	rows := strings.Split(ansi.Wrap(strings.ReplaceAll(line, "-", hyphen), width, ""), "\n")
	for i, row := range rows {
		rows[i] = lead + strings.ReplaceAll(row, hyphen, "-")
		lead = indent
	}
	return carryColors(rows)
}

// carryColors resets the colors at the end of each row, and restores them on the next.
func carryColors(rows []string) []string {
	const reset = "\x1b[0m"
	open := ""
	for i, row := range rows {
		row = open + row
		open = ""
		start := strings.LastIndex(row, "\x1b[")
		if start >= 0 && !strings.HasPrefix(row[start:], reset) {
			open = row[start : start+strings.IndexByte(row[start:], 'm')+1]
			row += reset
		}
		rows[i] = row
	}
	return rows
}

// rule extends a title to a line as wide as the conversation.
func (l layout) rule(title string, color func(string) string) string {
	return ansi.Truncate(title+color(strings.Repeat("─", l.width)), l.width, "")
}
