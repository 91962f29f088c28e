package console

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zyre"
)

// MaxLine limits a line of input, in bytes.
const MaxLine = 1 << 20

// Escape makes text from a peer safe to print on one line of a terminal.
func Escape(s string) string { return usertext.Line(s) }

// ShortID returns the first 6 digits of an ID, which are also a node's default name.
func ShortID(id zyre.ID) string { return id.String()[:6] }

// NameWithID returns a node's name followed by its short ID, or the ID alone if that is
// the name.
func NameWithID(name string, id zyre.ID) string {
	short := ShortID(id)
	if name == "" || name == short {
		return short
	}
	return Escape(name) + " " + short
}

// abbreviated returns a frame in quotes, truncated if it is long.
func abbreviated(frame []byte) string {
	const most = 400
	if len(frame) <= most {
		return strconv.Quote(string(frame))
	}
	return fmt.Sprintf("%s… (%d bytes)", strconv.Quote(string(usertext.Truncate(frame, most))), len(frame))
}

// appendQuoted appends the same bytes as strconv.Quote, which examines each character of plain text several times.
func appendQuoted(dst, text []byte) []byte {
	const digits = "0123456789abcdef"
	dst = append(slices.Grow(dst, len(text)+len(`""`+"\n")), '"')
	for {
		n := 0
		for n < len(text) && ' ' <= text[n] && text[n] <= '~' && text[n] != '"' && text[n] != '\\' {
			n++
		}
		dst = append(dst, text[:n]...)
		text = text[n:]
		if len(text) == 0 {
			return append(dst, '"')
		}
		r, size := utf8.DecodeRune(text)
		switch {
		case r == '"' || r == '\\':
			dst = append(dst, '\\', text[0])
		case r == utf8.RuneError && size == 1:
			dst = append(dst, '\\', 'x', digits[text[0]>>4], digits[text[0]&15])
		case strconv.IsPrint(r):
			dst = append(dst, text[:size]...)
		default:
			var buffer [len(`'\U00000000'`)]byte
			quoted := strconv.AppendQuoteRune(buffer[:0], r)
			dst = append(dst, quoted[1:len(quoted)-1]...)
		}
		text = text[size:]
	}
}

// FormatDuration formats a duration for display: 231 µs, 4.2 ms, 12 ms, 5.3 s.
func FormatDuration(d time.Duration) string {
	switch {
	case d < time.Millisecond:
		return fmt.Sprintf("%d µs", d.Microseconds())
	case d < 10*time.Millisecond:
		return fmt.Sprintf("%.1f ms", float64(d)/float64(time.Millisecond))
	case d < 2*time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	default:
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
}

// Count returns a number with its noun: 1 file, 2 files.
func Count(n int, noun string) string { return usertext.Count(n, noun) }

// List joins the first limit items with commas, and counts the others, as in "a, b and 3 more".
func List(items []string, limit int) string {
	if len(items) <= limit {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:limit], ", "), len(items)-limit)
}

// Abridge replaces the items beyond limit with one that counts them, such as "3 more". It does not modify items.
func Abridge(items []string, limit int) []string {
	if len(items) <= limit {
		return items
	}
	return append(items[:limit:limit], fmt.Sprintf("%d more", len(items)-limit))
}

// Cell returns s, or "-" if s is empty.
func Cell(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// StateWord returns a state in lower case: ready, evasive or silent.
func StateWord(s zyre.PeerState) string { return strings.ToLower(s.String()) }

// fileGroups is the prefix of the groups in which package content announces files.
const fileGroups = "X-FILEMQ"

// TalkGroups returns groups without the internal ones.
func TalkGroups(groups []string) []string {
	return slices.DeleteFunc(slices.Clone(groups), func(g string) bool { return !IsTalk(g) })
}

// IsTalk reports whether a group carries application messages, as opposed to being internal to a
// layer.
func IsTalk(group string) bool {
	return !strings.HasPrefix(group, fileGroups) && !strings.HasPrefix(group, naming.ServiceGroup)
}

// GroupList returns the names of groups, separated by commas.
func GroupList(groups []string) string {
	shown := make([]string, len(groups))
	for i, g := range groups {
		shown[i] = Escape(g)
	}
	return strings.Join(shown, ", ")
}
