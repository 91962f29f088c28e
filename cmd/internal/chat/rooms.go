package chat

import (
	"cmp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

func (c *Session) hasRoom(room string) bool { return slices.Contains(c.talk.Rooms(), room) }

func (c *Session) setRoom(room string) {
	c.room = room
	c.warnedAlone = false
	c.display.SetRoom(room)
	c.screen.Prompt(c.style.Strong(console.Escape(room)) + "> ")
}

// markRead notes that the user has seen the current room and the whispers.
func (c *Session) markRead() {
	if c.isPiped && c.opt.Open { // the user reads in the window, which marks each conversation
		return
	}
	c.style.Reader.MarkRead(c.room, nil)
	c.style.Reader.MarkRead(talk.Whispers, nil)
	c.display.Refresh()
}

// ownRoom returns the joined room whose name looks like name, or name if there is none.
func (c *Session) ownRoom(name string) string {
	own := c.talk.Rooms()
	if i := slices.IndexFunc(own, func(room string) bool { return lookup.SameName(room, name) }); i >= 0 && !c.hasRoom(name) {
		return own[i]
	}
	return name
}

// knownRoom returns the spelling of a room that the user or a peer is in, or name if there is none. Case
// is ignored for an interactive user.
func (c *Session) knownRoom(name string) string {
	name = c.ownRoom(lookup.FindGroup(c.node, name))
	if c.isPiped {
		return name
	}
	return spellingIn(append(c.talk.Rooms(), console.TalkGroups(c.node.PeerGroups())...), name)
}

// spellingIn returns the known room that differs from name at most in case, or else name.
func spellingIn(known []string, name string) string {
	i := slices.IndexFunc(known, func(room string) bool { return strings.EqualFold(room, name) })
	if i < 0 || slices.Contains(known, name) {
		return name
	}
	return known[i]
}

// peopleIn returns the other people who are online in a room.
func (c *Session) peopleIn(room string) []talk.Person {
	return slices.DeleteFunc(c.seat.People(), func(p talk.Person) bool { return !p.IsIn(room) })
}

func (c *Session) join(room string) {
	if room == "" {
		c.note("Which room? /join ROOM")
		return
	}
	room = c.knownRoom(room)
	isNew := !c.hasRoom(room)
	if err := c.talk.Join(room); err != nil {
		c.notSent("Cannot join: %s", console.Escape(err.Error()))
		if c.isPiped {
			c.setRoom("") // the script's next lines must not go to the previous room
		}
		return
	}
	c.markRead()
	c.setRoom(room)
	var names []string
	for _, p := range c.peopleIn(room) {
		names = append(names, c.style.Who(p.Who))
		if v := c.announced[p.Node]; v != nil && !slices.Contains(v.groups, room) {
			v.groups = append(v.groups, room)
		}
	}
	if len(names) == 0 {
		names = []string{"nobody yet"}
	}
	c.note("You are in %s now, with %s.", console.Escape(room), strings.Join(names, ", "))
	if isNew {
		c.display.Earlier(room)
		c.warnOfGuests(room)
	}
}

func (c *Session) leave(room string) {
	room = c.ownRoom(cmp.Or(room, c.room))
	if !c.hasRoom(room) {
		c.note("You are not in %s.", console.Cell(console.Escape(room)))
		return
	}
	c.markRead()
	if err := c.talk.Leave(room); err != nil {
		c.note("Cannot leave: %s", console.Escape(err.Error()))
		return
	}
	for _, v := range c.announced {
		v.forget(room)
	}
	rest := c.talk.Rooms()
	if len(rest) == 0 {
		c.setRoom("")
		c.note("You left %s. Join a room with /join to send messages.", console.Escape(room))
		return
	}
	c.setRoom(rest[0])
	c.note("You left %s. Your messages now go to %s.", console.Escape(room), console.Escape(c.room))
}
