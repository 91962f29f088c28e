package chatcmd

import (
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// bellGap is the least time between two rings of the bell.
	bellGap = time.Second
	// slowWhisper is the time after which a whisper to a person who is here counts as waiting.
	slowWhisper = 2 * time.Second
)

// takeEvents shows the events that wait.
func (c *chat) takeEvents() {
	events := c.talk.Events().Take()
	if len(events) == 0 {
		return
	}
	for i := range events {
		c.handleEvent(&events[i])
	}
	c.display.refresh()
}

func (c *chat) handleEvent(ev *talk.Event) {
	switch ev.Kind {
	case talk.Said:
		c.seeSaid(ev.Message)
	case talk.Changed:
		c.seeState(ev.Message)
	case talk.Recalled:
		c.seeRecalled(ev.Room, ev.Messages)
	case talk.PeopleChanged:
		c.style.peopleChanged()
	case talk.Notice:
		c.note("%s", console.Escape(ev.Text))
	case talk.Taken:
		c.seeTaken(ev.Message, ev.Who)
	case talk.OfNode:
		c.seeNode(ev.Node, ev.Who)
	}
}

func (c *chat) seeSaid(m talk.Message) {
	c.style.number(m)
	c.display.said(m)
	if m.Own && m.File != (talk.File{}) {
		c.files.untaken[m.ID] = m
	}
	isForUser := m.Room == whispers || mentions(m.Text, c.seat.Self().Name)
	if isForUser && !m.Own && time.Since(c.lastBell) >= bellGap {
		c.lastBell = time.Now()
		c.screen.bell()
	}
	if m.State != talk.Waiting {
		c.seeState(m)
		return
	}
	c.underWay[m.ID] = true
	if peer, ok := c.node.Peer(m.To.Node); !ok || peer.State != zyre.Ready {
		c.display.stateOf(m)
		return
	}
	c.after(slowWhisper, func() {
		if c.underWay[m.ID] {
			c.display.stateOf(m)
		}
	})
}

// seeState tells the user what has become of a whisper of theirs.
func (c *chat) seeState(m talk.Message) {
	if m.State == "" || m.State == talk.Sent {
		return
	}
	if m.State == talk.Failed && c.underWay[m.ID] {
		c.lost++
	}
	delete(c.underWay, m.ID)
	c.display.stateOf(m)
}

func (c *chat) seeRecalled(room string, messages []talk.Message) {
	if room == whispers {
		messages = slices.DeleteFunc(messages, func(m talk.Message) bool { return !isRecent(m, time.Now()) })
	}
	for _, m := range messages {
		c.style.number(m)
	}
	c.display.recalled(room, messages)
	if !c.isScript && !c.toldMark && slices.ContainsFunc(messages, func(m talk.Message) bool { return m.PassedOn }) {
		c.toldMark = true
		c.note("%s marks history that others have passed on.", passedOnMark)
	}
}

// isRecent reports whether a chat that starts at a time shows a whisper. /search finds the others.
func isRecent(m talk.Message, start time.Time) bool {
	return m.Unread || m.State == talk.Waiting || m.State == talk.Held || start.Sub(m.Time) < 24*time.Hour
}

// mentions reports whether text has name as a whole word, in any case.
func mentions(text, name string) bool {
	// Scripts without blanks between words have no whole words.
	isInWord := func(r rune) bool {
		return (unicode.IsLetter(r) || unicode.IsDigit(r)) && !unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai)
	}
	text = strings.ToLower(text)
	name = strings.ToLower(name)
	for from := 0; name != ""; {
		i := strings.Index(text[from:], name)
		if i < 0 {
			break
		}
		before, _ := utf8.DecodeLastRuneInString(text[:from+i])
		from += i + len(name)
		after, _ := utf8.DecodeRuneInString(text[from:])
		if !isInWord(before) && !isInWord(after) {
			return true
		}
	}
	return false
}
