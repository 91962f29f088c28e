package chat

import (
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/zyre"
)

// handleEvent shows one event to the user.
func (c *chat) handleEvent(ev *zyre.Event) {
	if c.out.JSON {
		c.out.Event(ev)
		_ = c.out.Flush() // a closed pipe ends the process by signal
	}
	switch ev.Kind {
	case zyre.Enter:
		c.entered(ev)
	case zyre.Join:
		c.joined(ev)
	case zyre.Leave:
		c.groupLeft(ev)
	case zyre.Exit:
		c.exited(ev)
	case zyre.Evasive:
		c.note("%s is quiet; asking", c.peerName(ev))
	case zyre.Silent:
		c.note("%s does not answer", c.peerName(ev))
	case zyre.Whisper:
		if v := c.present[ev.Peer]; v != nil && v.brief == "ping" {
			return // a greeting for programs
		}
		c.whispersFrom[ev.Peer]++
		c.showMessage(c.peerName(ev)+" whispers", ev.Frames)
	case zyre.Shout:
		who := c.peerName(ev)
		if ev.Group != c.group {
			if slices.Contains(c.node.Groups(), ev.Group) { // a peer can name any group
				c.unread[ev.Group]++
			}
			who += c.screen.palette().Faint(" in " + cli.Escape(ev.Group))
		}
		c.showMessage(who, ev.Frames)
	}
}

func (c *chat) entered(ev *zyre.Event) {
	v := &chatPeer{name: ev.Name}
	c.present[ev.Peer] = v
	var offers []string
	if p, ok := c.node.Peer(ev.Peer); ok {
		offers = p.Groups
		for _, g := range p.Groups {
			if c.hasGroup(g) {
				v.groups = append(v.groups, g)
			}
		}
	}
	if len(v.groups) == 0 {
		v.brief = ev.Headers[cli.BriefHeader]
	}
	if v.brief != "" {
		return
	}
	where := "not in your groups"
	if len(v.groups) > 0 {
		where = "in " + cli.GroupList(v.groups)
	}
	c.note("%s is here, %s", c.peerName(ev), where)
	c.offered(c.peerName(ev), v, offers)
}

// joined tells the user about a group that entered has not mentioned.
func (c *chat) joined(ev *zyre.Event) {
	v := c.present[ev.Peer]
	if v != nil {
		c.offered(c.peerName(ev), v, []string{ev.Group})
	}
	if v == nil || !c.hasGroup(ev.Group) || slices.Contains(v.groups, ev.Group) {
		return
	}
	v.groups = append(v.groups, ev.Group)
	c.note("%s joined %s", c.peerName(ev), cli.Escape(ev.Group))
}

func (c *chat) groupLeft(ev *zyre.Event) {
	v := c.present[ev.Peer]
	if v == nil || !slices.Contains(v.groups, ev.Group) {
		return
	}
	v.forget(ev.Group)
	c.note("%s left %s", c.peerName(ev), cli.Escape(ev.Group))
}

// exitTexts says in plain words why a peer has left.
var exitTexts = map[string]string{
	zyre.ReasonGoodbye:  "said goodbye",
	zyre.ReasonExpired:  "has not been heard of for too long",
	zyre.ReasonRefused:  "is gone: its program has ended",
	zyre.ReasonSequence: "is gone: messages from it were lost",
	zyre.ReasonOverflow: "is gone: it accepted no more messages",
	zyre.ReasonReplaced: "started anew",
	zyre.ReasonProtocol: "is gone: it broke the protocol",
	zyre.ReasonClosed:   "is gone: the connection broke",
	zyre.ReasonRevoked:  "may no longer join",
}

func (c *chat) exited(ev *zyre.Event) {
	defer delete(c.present, ev.Peer)
	defer delete(c.whispersFrom, ev.Peer)
	if v := c.present[ev.Peer]; v != nil && v.brief != "" {
		return
	}
	farewell, ok := exitTexts[ev.Reason]
	if !ok {
		farewell = "is gone: " + ev.Reason
	}
	// A user who says goodbye has read the screen.
	if ev.Lost > 0 && ev.Reason != zyre.ReasonGoodbye {
		farewell += fmt.Sprintf("; %d of your messages may be lost", ev.Lost)
	}
	c.note("%s %s", c.peerName(ev), farewell)
}

// maxSaid bounds what one frame can put on the screen, in bytes. A message may have
// millions of bytes.
const maxSaid = 4096

// showMessage shows what somebody wrote: each frame on a line of its own.
func (c *chat) showMessage(who string, frames [][]byte) {
	if c.out.JSON {
		return
	}
	for _, f := range frames {
		text := cli.Escape(strings.TrimRight(string(cli.Truncate(f, maxSaid)), "\r\n"))
		if len(f) > maxSaid {
			text += fmt.Sprintf("… (%d bytes)", len(f))
		}
		c.screen.print(who + ": " + text)
	}
}

// note shows a notice of the program.
func (c *chat) note(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if c.out.JSON {
		_, _ = fmt.Fprintln(c.errs, text)
		return
	}
	for line := range strings.Lines(text) {
		c.screen.print(c.screen.palette().Faint("* ") + strings.TrimSuffix(line, "\n"))
	}
}

// peerName is the name of an event's peer, with its short ID if the name alone
// could mean somebody else.
func (c *chat) peerName(ev *zyre.Event) string { return c.label(ev.Name, ev.Peer) }

func (c *chat) label(name string, id zyre.ID) string {
	namesakes := 0
	if name == c.node.Name() {
		namesakes++
	}
	for other, v := range c.present {
		if v.name == name && other != id {
			namesakes++
		}
	}
	label := cli.Escape(name)
	if namesakes > 0 {
		label += " " + cli.ShortID(id)
	}
	return c.screen.palette().Name(label)
}
