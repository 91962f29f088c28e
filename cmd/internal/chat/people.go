package chat

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

// peers lists who is online and who is offline.
func (c *Session) peers() {
	people := c.seat.People()
	var lines []string
	if !slices.ContainsFunc(people, func(p talk.Person) bool { return p.Here }) {
		lines = append(lines, "Nobody else is here.")
	}
	for _, p := range people {
		lines = append(lines, fmt.Sprintf("%s %s, %s", c.style.Name(console.Escape(p.String())), cmp.Or(p.Tag, ui.ShortID(p.Address)), c.presenceText(p)))
	}
	c.display.List(lines)
}

func (c *Session) presenceText(p talk.Person) string {
	switch {
	case !p.Here && p.Seen.IsZero():
		return "away"
	case !p.Here:
		return "away since " + p.Seen.Local().Format(ui.DateAndTime)
	}
	groups := p.Rooms
	if peer, ok := c.node.Peer(p.Node); ok {
		groups = console.TalkGroups(peer.Groups)
	}
	text := "not in any room"
	if len(groups) > 0 {
		text = "in " + console.GroupList(groups)
	}
	if p.State != zyre.Ready {
		text += ", " + console.StateWord(p.State)
	}
	return text
}

// hostOf returns the person who runs a node. name is that of the node, in case it has left.
func (c *Session) hostOf(node zyre.ID, name string) talk.Who {
	address := talk.Address{Node: node}
	for _, p := range c.seat.People() {
		if p.Address == address {
			return p.Who
		}
	}
	return talk.Who{Address: address, Name: name, Doubtful: true}
}

func (c *Session) nick(name string) {
	if name == "" {
		c.note("You are %s. Use /nick NAME to change your name.", c.style.Who(c.seat.Self()))
		return
	}
	if err := c.seat.Rename(unquoted(name)); err != nil {
		c.note("Cannot change your name: %s", console.Escape(err.Error()))
		return
	}
	c.note("You are now called %s.", c.style.Who(c.seat.Self()))
}

// forget removes an offline person from the list of people.
func (c *Session) forget(name string) {
	if name == "" {
		c.note("Which person? /forget NAME")
		return
	}
	found, err := c.seat.Find(unquoted(name))
	if err == nil {
		err = c.talk.Forget(found[0].Address)
	}
	if err != nil {
		c.note("Cannot remove %s: %s. /peers lists names and IDs.", console.Escape(name), console.Escape(err.Error()))
		return
	}
	c.note("%s is no longer listed. Their messages remain.", c.style.Who(found[0].Who))
}
