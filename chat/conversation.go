package chat

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
	"weak"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Conversation is a room, or a private conversation with a fixed set of people. A chat has one Conversation
// for each, so pointers can be compared.
type Conversation struct {
	ID   string // an opaque key, which stays the same in later runs of this chat
	Room string // the name of the room, or "" for a private conversation

	chat   *Chat
	target talk.Conversation
}

// A conversationCache holds its values weakly, because peers can invent any number of conversations.
type conversationCache struct {
	mu      sync.Mutex
	byID    map[string]weak.Pointer[Conversation]
	sweepAt int // the size at which unused entries are removed
}

func (c *Chat) conversation(target talk.Conversation) *Conversation {
	const minSweep = 64
	id := target.ID()
	cache := &c.conversations
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if v := cache.byID[id].Value(); v != nil {
		return v
	}
	if len(cache.byID) >= cache.sweepAt {
		maps.DeleteFunc(cache.byID, func(_ string, v weak.Pointer[Conversation]) bool { return v.Value() == nil })
		cache.sweepAt = 2*len(cache.byID) + minSweep
	}
	v := &Conversation{ID: id, Room: target.Room, chat: c, target: target}
	cache.byID[id] = weak.Make(v)
	return v
}

// Join enters a room, and fetches its history from other chats in the background. The chat stays in the room,
// even after a restart, until [Conversation.Leave]. The name is case-sensitive, and must be 1 to 255 bytes of
// UTF-8; otherwise the error matches zyre.ErrInvalidGroup.
func (c *Chat) Join(room string) (*Conversation, error) {
	if err := c.checkRunning(context.Background()); err != nil {
		return nil, err
	}
	if err := c.core.AddRoom(room); err != nil {
		return nil, c.wrap(err)
	}
	return c.conversation(talk.Conversation{Room: room}), nil
}

// With returns the private conversation with one or more people, who may be offline. It sends nothing.
//
// Names are resolved among [Chat.People], as by the command /with: each is a name, a Person.ID, or the first
// four or more digits of one. A name from a roster or keyring matches only its owner. With returns an error if a
// name is unknown or ambiguous. It may block for a few seconds while it checks which namesakes are alive.
//
// A whole Person.ID means only that person: it never matches the guest of another host or, with Config.Security,
// another key that uses the ID of their node.
func (c *Chat) With(names ...string) (*Conversation, error) {
	if err := c.checkRunning(context.Background()); err != nil {
		return nil, err
	}
	if len(names) == 0 {
		return nil, errors.New("chat: a private conversation needs at least one other person: pass their name")
	}
	names = slices.Clone(names)
	for i, name := range names {
		if _, err := zyre.ParseID(strings.TrimSpace(name)); err == nil {
			names[i] = strings.TrimSpace(name) + "/" // the ID of a host must not match a guest
		}
	}
	c.awaitNewPeers()
	who, party, err := c.seat.FindParty(names)
	if err != nil {
		return nil, c.wrap(err)
	}
	return c.conversation(talk.Conversation{With: who, Party: party}), nil
}

// awaitNewPeers briefly waits until the chat has handled the arrival of its node's peers, so that With finds
// a peer that zyre.Node.WaitPeer has just returned.
func (c *Chat) awaitNewPeers() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	for {
		online := c.online()
		isNew := func(p zyre.Peer) bool { return !online[talk.Address{Node: p.ID}] }
		if !slices.ContainsFunc(c.core.Node().Peers(), isNew) || clock.Sleep(ctx, 5*time.Millisecond) != nil {
			return
		}
	}
}

// Conversations returns the rooms that the chat is in, followed by the private conversations that have
// messages, the most recently used first.
func (c *Chat) Conversations() []*Conversation {
	var all []*Conversation
	for _, room := range c.core.Rooms() {
		all = append(all, c.conversation(talk.Conversation{Room: room}))
	}
	for _, m := range c.seat.LastWhispers() {
		all = append(all, c.conversation(m.Conversation()))
	}
	return all
}

// People returns the other people of a private conversation, or those who are online in a room.
func (v *Conversation) People() []Person {
	if room := v.target.Room; room != "" {
		return v.chat.peopleWhere(func(p talk.Person) bool { return p.IsIn(room) })
	}
	others := []talk.Who{v.target.With}
	if v.target.Party != nil {
		others = v.target.Party.Others
	}
	known := v.chat.seat.People()
	var people []Person
	for _, who := range others {
		isSame := func(p talk.Person) bool { return p.PersonID() == who.PersonID() && p.Member == who.Member }
		if i := slices.IndexFunc(known, isSame); i >= 0 {
			people = append(people, personOf(known[i].Who, known[i].Here))
		} else {
			people = append(people, personOf(who, who.Address == v.chat.seat.Self().Address))
		}
	}
	return people
}

// Say sends a text, and returns its message once that is saved. It does not wait for anybody to receive it, but
// applies backpressure while a peer's queue is full. In a room, it succeeds even if nobody else is online: the message
// is then Unreceived, and others get it later, as history. A private message waits until both chats are online, and
// [Chat.Events] reports its Delivery. A program that exits after Say must check the result of [Chat.Shutdown].
//
// The text must be UTF-8 and not empty. Above 16,000 bytes, the error matches zyre.ErrTooLarge. If the
// returned message has an ID despite an error, it is in the conversation, so do not send it again.
func (v *Conversation) Say(ctx context.Context, text string) (Message, error) {
	if err := v.chat.checkRunning(ctx); err != nil {
		return Message{}, err
	}
	if text == "" {
		return Message{}, errors.New("chat: the text is empty")
	}
	return v.posted(v.chat.seat.Post(ctx, v.target, text))
}

// SendFile is like Say for a regular file of up to 4 GiB. It stores a copy, so the file may be changed or
// removed afterwards. Recipients can download it while this chat, or another that has it, is online. Chats
// with a directory download files of up to 8 MiB automatically: see [Chat.Shutdown].
//
// Unlike zyre chat, SendFile does not refuse keys and other secrets, so never pass it a path from a peer.
func (v *Conversation) SendFile(ctx context.Context, path string) (Message, error) {
	c := v.chat
	if err := c.checkRunning(ctx); err != nil {
		return Message{}, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return Message{}, c.wrap(err)
	}
	if !info.Mode().IsRegular() {
		return Message{}, fmt.Errorf("chat: %s is not a regular file: to send a directory, put it in an archive", path)
	}
	upload, err := c.core.StageLocal(filepath.Base(path), info.Size())
	if err != nil {
		return Message{}, c.wrap(err)
	}
	defer upload.Discard()
	if err := upload.CopyFile(ctx, path); err != nil {
		return Message{}, c.wrap(err)
	}
	return v.posted(c.seat.PostFile(ctx, v.target, upload))
}

func (v *Conversation) posted(m talk.Message, err error) (Message, error) {
	if m.ID == "" {
		return Message{}, v.chat.wrap(err)
	}
	return v.chat.messageOf(m, map[talk.Address]bool{m.From.Address: true}), v.chat.wrap(err)
}

// History returns the last n stored messages before the one with beforeID, oldest first. An empty beforeID
// selects the latest messages, and a negative n selects all. To page back, pass the ID of the first result.
// The order of a room is the same in all chats.
//
// History returns nothing if the conversation has no message with beforeID, as after its deletion, or if the
// chat has left the room.
func (v *Conversation) History(beforeID string, n int) []Message {
	c := v.chat
	var end *talk.Message
	if beforeID != "" {
		m, exists := c.seat.Message(beforeID)
		if !exists || m.Conversation().ID() != v.target.ID() {
			return nil
		}
		end = &m
	}
	online := c.online()
	var messages []Message
	for _, m := range c.seat.Page(v.target, end, n) {
		messages = append(messages, c.messageOf(m, online))
	}
	return messages
}

// Leave leaves a room. Its history is stored until it expires, and is available again after [Chat.Join]. For a
// private conversation, whose people are fixed, the error matches errors.ErrUnsupported.
func (v *Conversation) Leave() error {
	if err := v.chat.checkRunning(context.Background()); err != nil {
		return err
	}
	if v.target.Room == "" {
		return errtext.New("chat: a private conversation cannot be left, because its people are fixed", errors.ErrUnsupported)
	}
	return v.chat.wrap(v.chat.core.Leave(v.target.Room))
}
