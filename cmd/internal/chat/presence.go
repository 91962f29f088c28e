package chat

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// For joinBurstWindow after starting or waking from sleep, a window announces at most maxJoinNotices peers, so that
// the history stays in view.
const (
	joinBurstWindow = 3 * time.Second
	maxJoinNotices  = 3
)

// An announcedPeer records what the user has been told about a peer.
type announcedPeer struct {
	groups         []string // the rooms that it shares with the user
	inboxSuggested bool
	isChat         bool // its files are attachments
	catchesUp      bool // it fetches missed messages when it reconnects
	isBrief        bool // it is a short-lived command, which is not announced
}

func (v *announcedPeer) forget(group string) {
	v.groups = slices.DeleteFunc(v.groups, func(g string) bool { return g == group })
}

// onNodeEvent notifies the user when peers connect and disconnect.
func (c *Session) onNodeEvent(ev *zyre.Event, who talk.Who) {
	if c.out.JSON {
		c.out.Event(ev)
	}
	v := c.announced[ev.Peer]
	switch {
	case ev.Kind == zyre.Enter:
		c.entered(ev, c.style.Who(who))
	case v == nil:
	case ev.Kind == zyre.Join:
		c.joined(v, ev.Group, c.style.Who(who))
	case ev.Kind == zyre.Leave && slices.Contains(v.groups, ev.Group):
		v.forget(ev.Group)
		c.note("%s left %s", c.style.Who(who), console.Escape(ev.Group))
	case ev.Kind == zyre.Exit:
		delete(c.announced, ev.Peer)
		// After a laptop has slept, all its peers reconnect together. The side column shows who is here.
		ev = c.afterSleep(ev)
		if ev.Reason == zyre.ReasonReplaced && ui.IsWindow(c.screen) {
			c.joinBurstStart = time.Now()
		} else if !v.isBrief {
			c.note("%s %s", c.style.Who(who), v.exitNotice(ev))
		}
	case ev.Kind == zyre.Evasive && !ui.IsWindow(c.screen): // a window shows this in its side column
		c.note("%s is quiet; checking the connection", c.style.Who(who))
	case ev.Kind == zyre.Silent:
		c.note("%s is not responding", c.style.Who(who))
	}
}

// afterSleep returns an Exit event as the user should read it. A peer that has timed out this chat during a sleep is
// not gone, but reconnecting.
func (c *Session) afterSleep(exit *zyre.Event) *zyre.Event {
	if exit.Reason == zyre.ReasonExpired && time.Since(hooks.Of(c.node).OversleptAt()) < joinBurstWindow {
		exit = new(*exit)
		exit.Reason = zyre.ReasonReplaced
	}
	return exit
}

func (c *Session) entered(ev *zyre.Event, who string) {
	v := &announcedPeer{isChat: ev.Headers[talk.Header] != "", catchesUp: c.talk.CatchesUp(ev.Headers)}
	c.announced[ev.Peer] = v
	p, _ := c.node.Peer(ev.Peer) // if the peer has already left, p has no groups
	v.groups = slices.DeleteFunc(slices.Clone(p.Groups), func(g string) bool { return !c.hasRoom(g) })
	v.isBrief = len(v.groups) == 0 && ev.Headers[lookup.BriefHeader] != ""
	if v.isBrief {
		return
	}
	where := "not in your rooms"
	if len(v.groups) > 0 {
		where = "in " + console.GroupList(v.groups)
	}
	isJoinBurst := ui.IsWindow(c.screen) && time.Since(c.joinBurstStart) < joinBurstWindow && len(c.announced) > maxJoinNotices
	switch {
	case !isJoinBurst:
		c.note("%s is here, %s", who, where)
	case len(c.announced) == maxJoinNotices+1:
		c.note("More people are here: /peers lists them.")
	}
	// Without history, /get does not know the files that a chat has offered before.
	if !v.isChat || c.talk.History() != talk.Shared {
		c.suggestInbox(who, v, p.Groups)
	}
}

// joined tells the user about a group that entered has not mentioned.
func (c *Session) joined(v *announcedPeer, group, who string) {
	if !v.isChat {
		c.suggestInbox(who, v, []string{group})
	}
	if c.hasRoom(group) && !slices.Contains(v.groups, group) {
		v.groups = append(v.groups, group)
		c.note("%s joined %s", who, console.Escape(group))
	}
}

// exitTexts maps each exit reason to a plain-language notice.
var exitTexts = map[string]string{
	zyre.ReasonGoodbye:  "said goodbye",
	zyre.ReasonExpired:  "timed out",
	zyre.ReasonRefused:  "is gone: its process has exited",
	zyre.ReasonSequence: "is gone: messages from it were lost",
	zyre.ReasonOverflow: "is gone: it stopped accepting messages",
	zyre.ReasonReplaced: "has restarted or is reconnecting",
	zyre.ReasonProtocol: "is gone: it violated the protocol",
	zyre.ReasonClosed:   "is gone: the connection was lost",
	zyre.ReasonRevoked:  "is no longer allowed to join",
}

func (v *announcedPeer) exitNotice(exit *zyre.Event) string {
	text, ok := exitTexts[exit.Reason]
	if !ok {
		text = "is gone: " + exit.Reason
	}
	// After a clean exit, the user has presumably read the messages.
	if exit.Lost > 0 && exit.Reason != zyre.ReasonGoodbye && !v.catchesUp {
		text += fmt.Sprintf("; %d of your messages may be lost", exit.Lost)
	}
	return text
}
