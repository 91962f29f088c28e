package chat

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// minBellInterval is the minimum interval between two rings of the bell.
	minBellInterval = time.Second
	// slowWhisper is how long a whisper to an online person may take before it is shown as waiting.
	slowWhisper = 2 * time.Second
)

// takeEvents handles all queued events of the chat.
func (c *Session) takeEvents() {
	events := c.talk.Events().Take()
	if len(events) == 0 {
		return
	}
	for i := range events {
		c.handleEvent(&events[i])
		c.feedInbox(&events[i])
	}
	c.publishAttachments()
	c.display.Refresh()
}

func (c *Session) handleEvent(ev *talk.Event) {
	switch ev.Kind {
	case talk.Said:
		c.onSaid(ev.Message)
	case talk.Changed:
		c.onStateChange(ev.Message)
	case talk.Deleted:
		delete(c.undelivered, ev.Message.ID)
		c.display.Deleted(ev.Message)
		c.notifier.Withdraw(ev.Message.ID)
	case talk.Read:
		c.withdrawRead()
	case talk.Recalled:
		c.onRecalled(ev.Room, ev.Messages)
	case talk.Notice:
		c.onNotice(ev)
	case talk.Taken:
		c.onFetched(ev)
	case talk.OfNode:
		c.onNodeEvent(ev.Node, ev.Who)
	}
}

func (c *Session) onSaid(m talk.Message) {
	c.style.Number(m)
	c.display.Said(m)
	if c.shouldNotify(m) {
		c.showOnDesktop(m)
	}
	if m.Own && m.File != (talk.File{}) {
		c.onOwnAttachment(m)
	}
	if m.Own && m.Batch.Index == 0 && c.talk.IsUnsaved() {
		c.note("Your message is not saved. %s", talk.UnsavedWarning)
	}
	if c.shouldNotify(m) && time.Since(c.lastBell) >= minBellInterval {
		c.lastBell = time.Now()
		c.screen.Bell()
	}
	if m.State != talk.Waiting {
		c.onStateChange(m)
		return
	}
	c.undelivered[m.ID] = true
	if peer, ok := c.node.Peer(m.To.Node); !ok || peer.State != zyre.Ready {
		c.display.StateOf(m)
		return
	}
	c.after(slowWhisper, func() {
		if c.undelivered[m.ID] {
			c.display.StateOf(m)
		}
	})
}

// onStateChange reports the new delivery state of one of the user's whispers.
func (c *Session) onStateChange(m talk.Message) {
	if m.State == "" || m.State == talk.Sent {
		return
	}
	if m.IsCanceled() { // the user has asked for it, and gets one notice for the whole queue
		delete(c.undelivered, m.ID)
		return
	}
	if m.State == talk.Failed && c.undelivered[m.ID] {
		c.failedTransfers++
	}
	if m.State != talk.Waiting {
		delete(c.undelivered, m.ID)
	}
	c.display.StateOf(m)
}

func (c *Session) onRecalled(room string, messages []talk.Message) {
	if room == talk.Whispers {
		messages = slices.DeleteFunc(messages, func(m talk.Message) bool { return !ui.IsRecent(m, time.Now()) })
	}
	for _, m := range messages {
		c.style.Number(m)
	}
	c.display.Recalled(room, messages)
	c.notifyOfMissed(messages)
	if !c.isPiped && !c.explainedMark && slices.ContainsFunc(messages, func(m talk.Message) bool { return m.PassedOn }) {
		c.explainedMark = true
		c.note("%s marks history that was relayed by someone other than its author.", ui.PassedOnMark)
	}
}
