package ui

import (
	"fmt"
	"slices"

	"github.com/charmbracelet/x/ansi"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

// side is the column beside a conversation.
type side struct {
	self       string // the name of the user, escaped
	room       string // the current room
	rooms      []sideRoom
	here, away []sidePerson
	whispers   int // unread ones
}

type sideRoom struct {
	name   string
	unread int
	people int // with the user
}

type sidePerson struct {
	label    string // escaped
	state    zyre.PeerState
	in       bool // in the current room
	whispers int  // unread ones
}

func sideOf(core *talk.Chat, st *Style, room string) side {
	s := side{self: st.label(core.Host().Self()), room: room, whispers: st.Reader.Unread(talk.Whispers)}
	unread := map[talk.Address]int{}
	for _, m := range st.Reader.UnreadMessages(talk.Whispers) {
		unread[m.From.Address]++
	}
	people := core.Host().People()
	for _, name := range slices.Sorted(slices.Values(core.Rooms())) {
		r := sideRoom{name: name, unread: st.Reader.Unread(name), people: 1}
		for _, p := range people {
			if p.IsIn(name) {
				r.people++
			}
		}
		s.rooms = append(s.rooms, r)
	}
	for _, p := range people {
		shown := sidePerson{label: st.label(p.Who), state: p.State, in: p.IsIn(room), whispers: unread[p.Address]}
		switch {
		case !p.Here:
			s.away = append(s.away, shown)
		case p.Command == "" || len(p.Rooms) > 0:
			s.here = append(s.here, shown)
		}
	}
	slices.SortStableFunc(s.here, func(a, b sidePerson) int { return order.FalseFirst(b.in, a.in) })
	return s
}

func (s side) hasQuietPeople() bool {
	return slices.ContainsFunc(s.here, func(p sidePerson) bool { return p.state != zyre.Ready })
}

// title returns the title of the terminal's window. It counts the current room if the user is elsewhere.
func (s side) title(isBlurred bool) string {
	unread := s.whispers
	for _, r := range s.rooms {
		if r.name != s.room || isBlurred {
			unread += r.unread
		}
	}
	if unread > 0 {
		return fmt.Sprintf("(%d) zyre chat", unread)
	}
	return "zyre chat"
}

// draw returns the rows of the column. If not all lines fit, the last one says how many are missing.
func (s side) draw(width, height int, colors console.Palette) []string {
	const border = " │ "
	line := func(name, count string, unread int) string {
		if unread > 0 {
			count += colors.Alarm(fmt.Sprintf(" •%d", unread))
		}
		return ansi.Truncate(name, width-ansi.StringWidth(border+count), "…") + count
	}
	lines := []string{colors.Strong("Rooms")}
	for _, r := range s.rooms {
		count := colors.Faint(fmt.Sprintf(" %d", r.people))
		if r.name == s.room {
			lines = append(lines, line("▸ "+colors.Strong(console.Escape(r.name)), count, 0))
		} else {
			lines = append(lines, line("  "+console.Escape(r.name), count, r.unread))
		}
	}
	lines = append(lines, "", colors.Strong(fmt.Sprintf("People %d", len(s.here)+1)))
	lines = append(lines, line(colors.Good("● ")+s.self, colors.Faint(" (you)"), 0))
	for _, p := range s.here {
		lines = append(lines, line(p.marked(colors), "", p.whispers))
	}
	if len(s.away) > 0 {
		lines = append(lines, "", colors.Strong(fmt.Sprintf("Away %d", len(s.away))))
	}
	for _, p := range s.away {
		lines = append(lines, line(colors.Faint("○ "+p.label), "", p.whispers))
	}
	if len(lines) > height {
		hidden := len(lines) - height + 1
		lines = append(lines[:height-1], colors.Faint(fmt.Sprintf("… %d more", hidden)))
	}
	lines = append(lines, make([]string, height-len(lines))...)
	for i := range lines {
		lines[i] = colors.Faint(border) + lines[i]
	}
	return lines
}

// marked returns the name of a person who is here, after a mark for their state.
func (p sidePerson) marked(colors console.Palette) string {
	switch {
	case p.state == zyre.Silent:
		return colors.Alarm("✕ ") + colors.Faint(p.label)
	case p.state == zyre.Evasive:
		return colors.Alarm("? ") + p.label
	case p.in:
		return colors.Good("● ") + colors.Name(p.label)
	}
	return "  " + p.label
}
