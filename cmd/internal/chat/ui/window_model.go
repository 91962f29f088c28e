package ui

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// attentionTime is how long after the user's last line new messages count as read.
const attentionTime = 20 * time.Second

// Messages to the window's program.
type (
	changedMsg struct{} // the feed or the chat has changed
	recheckMsg struct{} // polls quiet peers, whose recovery causes no event
)

// A windowModel is the content of a window. Only the goroutine of the program uses it.
type windowModel struct {
	talk     *talk.Chat
	style    *Style
	feed     *feed
	complete Completer
	lines    chan<- Input

	width, height int
	snapshot      snapshot
	conversation  conversation
	side          side
	input         inputLine
	burst         burst
	view          tea.View    // the most recently rendered view
	hidden        *invitation // the invitation that the user has dismissed
	readMessages  int         // the message count when the view was last at the end
	isBlurred     bool        // the terminal has reported that the user is in another window
	entered       time.Time   // when the user entered the last line
	isRechecking  bool
	body          string // the rows above the rule; "" if they have to be drawn again
	firstVisible  int    // the index of the first item in body
}

func newWindowModel(core *talk.Chat, st *Style, f *feed, complete Completer, lines chan<- Input) *windowModel {
	m := &windowModel{talk: core, style: st, feed: f, complete: complete, lines: lines, width: 80, height: 24, input: newInputLine()}
	m.conversation = conversation{style: st, talk: core, feed: f, started: time.Now()}
	return m
}

func (m *windowModel) Init() tea.Cmd { return m.read() }

func (m *windowModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		if msg.Width > 0 && msg.Height > 0 {
			m.width = msg.Width
			m.height = msg.Height
		}
		return m, m.read()
	case changedMsg:
		return m, m.read()
	case recheckMsg:
		m.isRechecking = false
		return m, m.read()
	case tea.FocusMsg:
		m.isBlurred = false
	case tea.BlurMsg:
		m.blur()
	case burstMsg:
		return m, m.checkBurst()
	case tea.PasteMsg:
		m.endBurst()
		if !m.input.paste(msg.Content) {
			m.conversation.toEnd()
			m.feed.Note(pasteRefusal(len(msg.Content)))
		}
	case tea.KeyPressMsg:
		if gathered, cmd := m.gather(msg); gathered {
			return m, cmd
		}
		m.endBurst()
		return m, m.key(msg)
	}
	return m, nil
}

// read applies the changes in the feed and in the chat.
func (m *windowModel) read() tea.Cmd {
	var cmds []tea.Cmd
	n := m.feed.read()
	if n.bells > m.snapshot.bells {
		cmds = append(cmds, tea.Raw("\a"))
	}
	m.snapshot = n
	m.side = sideOf(m.talk, m.style, n.room)
	m.arrange()
	m.conversation.read(n)
	if m.isReadingAnswers() {
		m.style.Reader.MarkRead(n.room, nil)
		m.conversation.read(n)
	}
	if !m.conversation.isScrolled {
		m.readMessages = n.messages
	}
	if m.side.hasQuietPeople() && !m.isRechecking {
		m.isRechecking = true
		cmds = append(cmds, tea.Tick(time.Second, func(time.Time) tea.Msg { return recheckMsg{} }))
	}
	return tea.Batch(cmds...)
}

// isReadingAnswers reports whether all unread messages arrived shortly after the user's last line, so that the
// user is probably still watching.
func (m *windowModel) isReadingAnswers() bool {
	isLooking := !m.isBlurred && !m.conversation.isScrolled && time.Since(m.entered) < attentionTime
	return isLooking && slices.ContainsFunc(m.conversation.items, func(it item) bool { return it.isFirstUnread && it.at.After(m.entered) })
}

// blur records that the user has seen everything so far, so that the unread marker precedes later messages.
func (m *windowModel) blur() {
	if !m.isBlurred && !m.conversation.isScrolled {
		m.style.Reader.MarkRead(m.snapshot.room, nil)
		m.style.Reader.MarkRead(talk.Whispers, nil)
		m.feed.Refresh()
	}
	m.isBlurred = true
}

func (m *windowModel) key(key tea.KeyPressMsg) tea.Cmd {
	switch key.String() {
	case "ctrl+c":
		return tea.Quit
	case "ctrl+d":
		if m.input.Value() == "" {
			return tea.Quit
		}
		m.input.edit(key)
	case "enter":
		m.enter()
	case "alt+enter", "shift+enter", "ctrl+j":
		m.input.insert(draftBreak)
	case "tab":
		m.input.set(m.complete(m.input.Value()))
	case "up":
		m.input.recallLine(-1)
	case "down":
		m.input.recallLine(1)
	default:
		if !m.scroll(key.String()) {
			m.input.edit(key)
		}
	}
	return nil
}

// scroll reports whether a key moves the view, and moves it.
func (m *windowModel) scroll(key string) bool {
	c := &m.conversation
	page := max(1, c.height-2)
	switch key {
	case "pgup":
		c.up(page)
	case "pgdown":
		c.down(page)
	case "ctrl+home":
		c.jump(func(item) bool { return true })
	case "alt+u":
		c.jump(func(it item) bool { return it.isFirstUnread })
	case "ctrl+end":
		c.toEnd()
	case "esc":
		m.backToEnd()
	default:
		return false
	}
	m.body = ""
	return true
}

// backToEnd shows the end of the conversation, without the invitation.
func (m *windowModel) backToEnd() {
	m.hidden = m.snapshot.invitation
	m.conversation.toEnd()
	m.arrange()
}

// enter passes the input line to the chat.
func (m *windowModel) enter() {
	m.backToEnd()
	draft := m.input.take()
	if strings.TrimSpace(draft) == "" {
		return
	}
	m.entered = time.Now()
	select {
	case m.lines <- inputOf(draft):
	default:
		m.feed.Note("Not sent: too many of your lines are queued. Press the up arrow to recall this one.")
	}
}

// tail returns the last n rows of the conversation. It is called after the program has ended.
func (m *windowModel) tail(n int) []string {
	c := &m.conversation
	c.width = m.width
	c.linkWidth = m.width
	c.toEnd()
	c.read(m.feed.read())
	rows, _ := c.visible(n)
	return rows
}
