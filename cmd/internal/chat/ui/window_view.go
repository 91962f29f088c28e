package ui

import (
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// Sizes of the parts of a window.
const (
	sideWidth    = 24 // with the line before it
	sideMinWidth = 64 // columns that a window needs to show the side column
	minTextWidth = 24 // columns that the conversation needs beside a QR code
	footRows     = 2  // the rule and the input line
)

// invitation returns the invitation that the user has not hidden, or nil.
func (m *windowModel) invitation() *invitation {
	if m.snapshot.invitation == m.hidden {
		return nil
	}
	return m.snapshot.invitation
}

// size returns the size of the smallest window that shows an invitation.
func (inv *invitation) size() (width, height int) {
	return max(ansi.StringWidth(inv.code[0])+1+minTextWidth, len(inv.url)), len(inv.code) + 1 + footRows
}

// showsCode reports whether a QR code takes the place of the side column. It is never cut.
func (m *windowModel) showsCode() bool {
	if m.invitation() == nil {
		return false
	}
	width, height := m.invitation().size()
	return m.width >= width && m.height >= height
}

// arrange gives the parts of the window their sizes.
func (m *windowModel) arrange() {
	m.body = ""
	c := &m.conversation
	c.width = m.width
	c.linkWidth = m.width
	c.height = max(1, m.height-footRows)
	switch {
	case m.showsCode():
		c.width -= ansi.StringWidth(m.invitation().code[0]) + 1
		c.linkWidth = 0
		c.height-- // for the link
	case m.width >= sideMinWidth:
		c.width -= sideWidth
	}
	m.input.Prompt = m.snapshot.promptText
	if ansi.StringWidth(m.input.Prompt) > m.width/2 {
		m.input.Prompt = ansi.Truncate(m.input.Prompt, m.width/2, "…") + "> "
	}
	m.input.SetWidth(max(1, m.width-ansi.StringWidth(m.input.Prompt)-1))
}

func (m *windowModel) View() tea.View {
	if m.body == "" {
		m.drawBody()
	} else if m.burst.size > 0 {
		return m.view
	}
	v := tea.NewView(m.body + "\n" + m.rule() + "\n" + shownDraft.Replace(m.input.View()))
	v.AltScreen = true
	v.ReportFocus = true
	v.WindowTitle = m.side.title(m.isBlurred)
	if cursor := m.input.Cursor(); cursor != nil {
		cursor.Y = m.height - 1
		v.Cursor = cursor
	}
	m.view = v
	return v
}

func (m *windowModel) drawBody() {
	c := &m.conversation
	var rows, beside []string
	rows, m.firstVisible = c.visible(c.height)
	rows = append(rows, make([]string, c.height-len(rows))...)
	switch {
	case m.showsCode():
		for _, line := range m.invitation().code {
			beside = append(beside, " "+line)
		}
	case m.width >= sideMinWidth:
		beside = m.side.draw(sideWidth, c.height, m.style.Palette)
	}
	for i, line := range beside {
		if gap := c.width - ansi.StringWidth(rows[i]); gap >= 0 {
			rows[i] += strings.Repeat(" ", gap) + line
		} else if m.showsCode() {
			rows[i] = ansi.Truncate(rows[i], c.width, "") + line
		}
	}
	if m.showsCode() {
		rows = append(rows, m.style.Strong(console.Escape(m.invitation().url)))
	}
	m.body = strings.Join(rows, "\n")
}

// rule returns the line above the input, with what the user should know now.
func (m *windowModel) rule() string {
	text := m.style.Faint("──")
	if hint := m.hint(); hint != "" {
		text += " " + hint + " "
	}
	return layout{width: m.width}.rule(text, m.style.Faint)
}

func (m *windowModel) hint() string {
	c := &m.conversation
	breaks := strings.Count(m.input.Value(), draftBreak)
	missed := m.snapshot.messages - m.readMessages
	isMarkInView := slices.ContainsFunc(c.items[m.firstVisible:], func(it item) bool { return it.isFirstUnread })
	switch {
	case breaks > 0:
		return fmt.Sprintf("Enter sends %d lines as one message", breaks+1)
	case m.snapshot.status != "":
		return m.snapshot.status
	case c.isScrolled && missed > 0:
		return m.style.Alarm(fmt.Sprintf("%d new below", missed)) + ": PgDn, or Esc for the end"
	case c.isScrolled:
		return c.items[m.firstVisible].at.Format(shortDate) + ": PgDn, or Esc for the end"
	case m.showsCode():
		return "Guests scan the code or open the link. Esc hides it, /link brings it back"
	case m.invitation() != nil:
		width, height := m.invitation().size()
		return fmt.Sprintf("The QR code needs a window of %d×%d", width, height)
	case c.unread > 0 && !isMarkInView:
		return m.style.Alarm(fmt.Sprintf("%d unread", c.unread)) + ": Alt+U goes to the first"
	}
	return ""
}
