package chat

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/chat/ui"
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
func (c *Session) takeEvents() {
	events := c.talk.Events().Take()
	if len(events) == 0 {
		return
	}
	for i := range events {
		c.handleEvent(&events[i])
	}
	c.display.Refresh()
}

func (c *Session) handleEvent(ev *talk.Event) {
	switch ev.Kind {
	case talk.Said:
		c.seeSaid(ev.Message)
	case talk.Changed:
		c.seeState(ev.Message)
	case talk.Recalled:
		c.seeRecalled(ev.Room, ev.Messages)
	case talk.PeopleChanged:
		c.style.PeopleChanged()
	case talk.Notice:
		c.note("%s", console.Escape(ev.Text))
	case talk.Taken:
		c.seeTaken(ev.Message, ev.Who)
	case talk.OfNode:
		c.seeNode(ev.Node, ev.Who)
	}
}

func (c *Session) seeSaid(m talk.Message) {
	c.style.Number(m)
	c.display.Said(m)
	if m.Own && m.File != (talk.File{}) {
		c.files.untaken[m.ID] = m
	}
	isForUser := m.Room == talk.Whispers || ui.Mentions(m.Text, c.seat.Self().Name)
	if isForUser && !m.Own && time.Since(c.lastBell) >= bellGap {
		c.lastBell = time.Now()
		c.screen.Bell()
	}
	if m.State != talk.Waiting {
		c.seeState(m)
		return
	}
	c.underWay[m.ID] = true
	if peer, ok := c.node.Peer(m.To.Node); !ok || peer.State != zyre.Ready {
		c.display.StateOf(m)
		return
	}
	c.after(slowWhisper, func() {
		if c.underWay[m.ID] {
			c.display.StateOf(m)
		}
	})
}

// seeState tells the user what has become of a whisper of theirs.
func (c *Session) seeState(m talk.Message) {
	if m.State == "" || m.State == talk.Sent {
		return
	}
	if m.State == talk.Failed && c.underWay[m.ID] {
		c.lost++
	}
	delete(c.underWay, m.ID)
	c.display.StateOf(m)
}

func (c *Session) seeRecalled(room string, messages []talk.Message) {
	if room == talk.Whispers {
		messages = slices.DeleteFunc(messages, func(m talk.Message) bool { return !ui.IsRecent(m, time.Now()) })
	}
	for _, m := range messages {
		c.style.Number(m)
	}
	c.display.Recalled(room, messages)
	if !c.isPiped && !c.toldMark && slices.ContainsFunc(messages, func(m talk.Message) bool { return m.PassedOn }) {
		c.toldMark = true
		c.note("%s marks history that others have passed on.", ui.PassedOnMark)
	}
}
