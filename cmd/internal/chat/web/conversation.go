package web

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/zyremesh/go-zyre/internal/talk"
)

// Numbers of messages.
const (
	maxExcerpt = 400 // before and after the requested position
	firstTail  = 100 // see unreadTail
	maxFound   = 50
	// nearMessages is how many messages are read first on each side of a position.
	nearMessages = 2 * maxExcerpt
)

// A conversation is the ID of a talk.Conversation.
type conversation string

func inRoom(name string) conversation { return conversation("#" + name) }

func conversationWith(who talk.Who) conversation {
	return conversation(talk.Conversation{With: who}.ID())
}

func conversationOf(m talk.Message) conversation { return conversation(m.Conversation().ID()) }

func (c conversation) room() (name string, ok bool) {
	name, ok = strings.CutPrefix(string(c), "#")
	return name, ok && name != ""
}

func (c conversation) partner(seat *talk.Seat) (talk.Who, error) {
	if self := seat.Self(); conversationWith(self) == c {
		return self, nil
	}
	for _, p := range seat.People() {
		if conversationWith(p.Who) == c {
			return p.Who, nil
		}
	}
	return talk.Who{}, errors.New("that person has left the chat")
}

// markRead records that the host has read the conversation up to an Order.
func (c conversation) markRead(chat *talk.Chat, order int64) {
	if room, ok := c.room(); ok {
		chat.MarkReadUpTo(room, talk.Who{}, order)
		return
	}
	if id, ok := c.party(); ok {
		chat.MarkPartyRead(id, order)
		return
	}
	for _, m := range chat.UnreadMessages(talk.Whispers) {
		if conversationOf(m) == c {
			chat.MarkReadUpTo(talk.Whispers, m.From, order)
			return
		}
	}
}

// An excerpt is a part of a conversation without gaps.
type excerpt struct {
	messages           []talk.Message
	hasOlder, hasNewer bool
	batchSizes         map[string]int // by batch ID; a size falls when one file is deleted
}

// around returns up to before messages that end at place, and up to after messages that follow it. Only
// the Order and ID of place are used. Without an ID, it sorts after all messages with its Order. With folds, a
// batch counts as one message.
func (c conversation) around(reader talk.Reader, place talk.Message, before, after int, folds bool) excerpt {
	before = min(max(before, 0), maxExcerpt)
	after = min(max(after, 0), maxExcerpt)
	sizes := map[string]int{}
	folded := func(messages []talk.Message) []talk.Message {
		clear(sizes)
		for _, m := range messages {
			sizes[m.Batch.ID]++
		}
		if folds {
			return fold(messages)
		}
		return messages
	}
	var all []talk.Message
	// A conversation may hold years of messages, so read only as far around the place as folding requires.
	for n := nearMessages; ; n *= 4 {
		near, hasOlder, hasNewer := reader.Around(string(c), place.Order, n)
		all = folded(near)
		older := sort.Search(len(all), func(i int) bool { return all[i].Order >= place.Order })
		newer := len(all) - sort.Search(len(all), func(i int) bool { return all[i].Order > place.Order })
		hasEnoughOlder := older > before || !hasOlder
		hasEnoughNewer := newer > after || !hasNewer
		if hasEnoughOlder && hasEnoughNewer {
			break
		}
	}
	if place.ID == "" {
		place.Order++
	}
	middle := sort.Search(len(all), func(i int) bool { return all[i].Compare(place) > 0 })
	first := max(0, middle-before)
	end := min(len(all), middle+after)
	part := excerpt{messages: all[first:end], hasOlder: first > 0, hasNewer: end < len(all), batchSizes: map[string]int{}}
	for _, m := range part.messages {
		if id := m.Batch.ID; id != "" {
			part.batchSizes[id] = sizes[id]
		}
	}
	return part
}

// summarize returns a summary of each conversation that has messages. read contains the Order up to which
// the guest has read each one. A room that is missing from read counts as fully read. For the host, read is
// ignored: the chat stores their unread marks, which the terminal also uses. In the rooms of notifyAll, any
// unread message is an alert.
func summarize(chat *talk.Chat, seat *talk.Seat, read map[conversation]int64, notifyAll []conversation) map[conversation]summaryView {
	isHost := seat.Self().Guest == ""
	all := map[conversation]summaryView{}
	name := seat.Self().Name
	alerts := map[conversation]talk.Message{}
	count := func(m talk.Message, readUpTo int64, alwaysAlerts bool) {
		c := conversationOf(m)
		summary := all[c]
		summary.Last = m.Order
		summary.Batch = cmp.Or(m.Batch.ID, summary.Batch)
		isUnread := !m.Own && m.Order > readUpTo
		if isHost {
			isUnread = m.Unread
		}
		if isHost && summary.Unread == 0 {
			summary.Read = new(m.Order)
			if isUnread {
				*summary.Read--
			}
		}
		if isUnread {
			summary.Unread++
			if alwaysAlerts || m.IsFor(name) {
				alerts[c] = m
			}
		}
		if m.Party != nil {
			summary.Party = viewParty(m.Party)
		} else if m.Room == "" {
			summary.With = new(viewWho(m.Conversation().With))
		}
		all[c] = summary
	}
	for _, room := range chat.Rooms() {
		readUpTo, ok := read[inRoom(room)]
		if !ok {
			readUpTo = math.MaxInt64
		}
		alwaysAlerts := slices.Contains(notifyAll, inRoom(room))
		for _, m := range fold(unreadTail(chat, seat, room, readUpTo)) {
			count(m, readUpTo, alwaysAlerts)
		}
	}
	for _, m := range fold(unreadWhispers(chat, seat, read)) {
		count(m, read[conversationOf(m)], true)
	}
	for c, m := range alerts {
		summary := all[c]
		summary.Alert = new(viewAlert(m))
		all[c] = summary
	}
	return all
}

// unreadTail returns enough of the latest messages of a room to include all that are unread. It starts with a few,
// because a room is large and usually read. readUpTo applies only to guests.
func unreadTail(chat *talk.Chat, seat *talk.Seat, room string, readUpTo int64) []talk.Message {
	for n := firstTail; ; n *= 4 {
		tail := seat.Messages(room, n)
		if len(tail) < n {
			return tail
		}
		isComplete := tail[0].Order <= readUpTo
		if seat.Self().Guest == "" {
			// History that arrives late is unread even if newer messages have been read.
			unread := slices.DeleteFunc(slices.Clone(tail), func(m talk.Message) bool { return !m.Unread })
			isComplete = len(unread) >= chat.Unread(room)
		}
		if isComplete {
			return tail
		}
	}
}

// unreadWhispers returns the messages of each private conversation from the first unread one, or else only its last.
// Those of one conversation are in their order. read applies only to guests.
func unreadWhispers(chat *talk.Chat, seat *talk.Seat, read map[conversation]int64) (tails []talk.Message) {
	isHost := seat.Self().Guest == ""
	if isHost {
		read = map[conversation]int64{}
		for _, m := range slices.Backward(chat.UnreadMessages(talk.Whispers)) {
			read[conversationOf(m)] = m.Order - 1
		}
	}
	for _, last := range seat.LastWhispers() {
		readUpTo, hasMark := read[conversationOf(last)]
		if isAllRead := readUpTo >= last.Order || (isHost && !hasMark); isAllRead {
			tails = append(tails, last)
		} else {
			tails = append(tails, seat.After(last.Conversation(), readUpTo)...)
		}
	}
	return tails
}
