package ui

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// firstDepth is how many messages of a room a window reads until the user scrolls further.
const firstDepth = 400

// A conversation is the part of a window that scrolls. It reads only the end of a room, and breaks only
// the items in view into rows.
type conversation struct {
	layout
	talk    *talk.Chat
	feed    *feed
	started time.Time
	height  int

	items      []item
	depth      int  // how many messages of the room are read
	isComplete bool // there are no earlier ones
	unread     int  // messages of the room
	bottom     position
	isScrolled bool // otherwise, bottom follows the end
}

// A position is a row of a conversation.
type position struct {
	item  int
	below int // rows of the item that follow it
}

// read reads the conversation again. If the user has scrolled, the view stays at its item.
func (c *conversation) read(n snapshot) {
	if n.room != c.room {
		c.room = n.room
		c.isScrolled = false
	}
	if !c.isScrolled {
		c.depth = firstDepth
		c.load(n)
		c.toEnd()
		return
	}
	anchor := c.items[c.bottom.item]
	find := func() int { return slices.IndexFunc(c.items, func(it item) bool { return it.key == anchor.key }) }
	for c.load(n); !c.isComplete && find() < 2*c.height; c.load(n) {
		c.depth *= 2
	}
	c.bottom.item = find()
	if c.bottom.item < 0 {
		// It was deleted or has expired, so stay at the item before it.
		next, _ := slices.BinarySearchFunc(c.items, anchor.at, func(it item, at time.Time) int { return it.at.Compare(at) })
		c.bottom = position{item: max(0, next-1)}
		c.fill()
	}
}

func (c *conversation) load(n snapshot) {
	seat := c.talk.Host()
	var messages []talk.Message
	c.unread = 0
	if c.room != "" {
		messages = c.style.Reader.Messages(c.room, c.depth)
		c.unread = c.style.Reader.Unread(c.room)
	}
	c.isComplete = len(messages) < c.depth
	room := c.feed.itemsOf(messages)
	markFirstUnread(room, c.unread)
	recent := slices.DeleteFunc(seat.Messages(talk.Whispers, c.depth), func(m talk.Message) bool { return !IsRecent(m, c.started) })
	isErased := func(it item) bool {
		if it.message == nil || it.message.Earlier == "" {
			return false
		}
		_, exists := c.style.Reader.Message(it.message.ID)
		return !exists
	}
	others := slices.DeleteFunc(append(c.feed.itemsOf(recent), n.notices...), isErased)
	for _, it := range n.elsewhere {
		if it.message.Room != c.room || it.isUnstored {
			others = append(others, it)
		}
	}
	c.items = interleave(c.divide(room), collapse(others), c.isComplete)
	c.isComplete = c.isComplete && len(recent) < c.depth
}

// divide collapses the items of a room, and marks the end of each earlier history.
func (c *conversation) divide(room []item) []item {
	for _, it := range room {
		if it.message.Earlier != "" {
			c.style.Number(*it.message) // no event has numbered the files that collapse hides
		}
	}
	room = collapse(room)
	next := ""
	for i, it := range slices.Backward(room) {
		room[i].endsEarlier = it.message.Earlier != next
		next = it.message.Earlier
	}
	return room
}

// markFirstUnread marks the first of count unread messages, unless it comes before these items.
func markFirstUnread(items []item, count int) {
	for i := len(items) - 1; i >= 0 && count > 0; i-- {
		if items[i].message.Unread {
			count--
			items[i].isFirstUnread = count == 0
		}
	}
}

func (c *conversation) toEnd() {
	c.isScrolled = false
	c.bottom = position{item: len(c.items) - 1}
}

// visible returns up to n rows that end at bottom, and the index of the first item among them.
func (c *conversation) visible(n int) (rows []string, first int) {
	for first = c.bottom.item + 1; first > 0 && len(rows) < n; {
		first--
		more := c.rows(c.items[first])
		if first == c.bottom.item {
			more = more[:max(0, len(more)-c.bottom.below)]
		}
		rows = append(more, rows...)
	}
	return rows[max(0, len(rows)-n):], first
}

// up scrolls back by n rows, or to the start.
func (c *conversation) up(n int) {
	rows, _ := c.visible(c.height + n)
	if len(rows) <= c.height {
		return
	}
	c.isScrolled = true
	c.bottom.below += len(rows) - c.height
	for c.bottom.item > 0 && c.bottom.below >= len(c.rows(c.items[c.bottom.item])) {
		c.bottom.below -= len(c.rows(c.items[c.bottom.item]))
		c.bottom.item--
	}
	c.read(c.feed.read())
}

// fill scrolls forward until the view is full.
func (c *conversation) fill() {
	if len(c.items) == 0 {
		c.toEnd()
		return
	}
	rows, _ := c.visible(c.height)
	c.down(c.height - len(rows))
}

// down scrolls forward by n rows, or to the end.
func (c *conversation) down(n int) {
	c.bottom.below -= n
	for c.bottom.below < 0 && c.bottom.item < len(c.items)-1 {
		c.bottom.item++
		c.bottom.below += len(c.rows(c.items[c.bottom.item]))
	}
	if c.bottom.below <= 0 && c.bottom.item >= len(c.items)-1 {
		c.toEnd()
	}
}

// jump scrolls to the first item that matches, with a few rows above it.
func (c *conversation) jump(matches func(item) bool) {
	for n := c.feed.read(); !c.isComplete; c.load(n) {
		c.depth *= 4
	}
	i := slices.IndexFunc(c.items, matches)
	if i < 0 {
		c.toEnd()
		return
	}
	c.isScrolled = true
	c.bottom = position{item: i, below: len(c.rows(c.items[i]))}
	rows, _ := c.visible(2)
	c.down(c.height - len(rows))
}
