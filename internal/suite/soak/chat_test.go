//go:build long

package soak

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/chat"
	"github.com/zyremesh/go-zyre/zyre"
)

// chats checks that every user ends with each message of a room once, and with each private message to
// that user. A chat has a node of its own. It is for worlds without restarts.
type chats struct {
	users map[string]*chat.Chat // by name
	owed  map[string][]string   // the texts that each user has written or was sent
}

const chatRoom = "TEA"

func newChats(*world) layer {
	return &chats{users: map[string]*chat.Chat{}, owed: map[string][]string{}}
}

func userName(host int) string { return fmt.Sprint("user", host) }

func (l *chats) start(m *member) error {
	name := userName(m.host)
	cfg := zyre.Config{Name: name, Groups: []string{chatRoom}, Logger: m.log}
	m.config(m.host, &cfg)
	c, err := chat.Start(m.ctx, cfg, chat.Options{Dir: filepath.Join(m.dir, "chat")})
	if err != nil {
		return err
	}
	m.atEnd(c.Shutdown)
	m.locked(func() { l.users[name] = c })
	room, err := c.Join(chatRoom)
	if err != nil {
		return err
	}
	m.every(4, func(rng *rand.Rand, n int) {
		text := fmt.Sprint(name, "/", n)
		other := userName((m.host + 1 + rng.IntN(len(m.members)-1)) % len(m.members))
		// With fails until the other user is known.
		if private, err := c.With(other); err == nil && rng.IntN(2) == 0 {
			l.say(m, private, text, name, other)
			return
		}
		var everyone []string
		for host := range m.members {
			everyone = append(everyone, userName(host))
		}
		l.say(m, room, text, everyone...)
	})
	return nil
}

func (l *chats) say(m *member, v *chat.Conversation, text string, readers ...string) {
	_, err := v.Say(m.ctx, text)
	m.note(func() {
		if err != nil {
			m.broken("%s: %v", m.run, err)
		}
		for _, name := range readers {
			l.owed[name] = append(l.owed[name], text)
		}
	})
}

func (l *chats) unsettled(*world) error {
	for name, c := range l.users {
		var got []string
		for _, v := range c.Conversations() {
			for _, msg := range v.History("", -1) {
				got = append(got, msg.Text)
			}
		}
		slices.Sort(got)
		if want := slices.Sorted(slices.Values(l.owed[name])); !slices.Equal(got, want) {
			return fmt.Errorf("%s has the messages\n%v\nwant\n%v", name, got, want)
		}
	}
	return nil
}
