package chat

import (
	"fmt"
	"maps"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// loadLevels reads the levels. After a change of passphrase, those of the previous chat replace them.
func (c *Session) loadLevels() error {
	levels := map[string]talk.NotifyLevel{}
	defer c.levels.Store(&levels)
	own, err := jsonfile.Read[map[string]talk.NotifyLevel](c.talk.Dir(), formats.ChatLevels, 0, nil)
	if err != nil {
		return err
	}
	maps.Copy(levels, own)
	origin, _ := c.talk.Origin()
	inherited, err := jsonfile.Read[map[string]talk.NotifyLevel](origin, formats.ChatLevels, 0, nil)
	if len(inherited) > 0 {
		maps.Copy(levels, inherited)
		err = jsonfile.Write(c.talk.Dir(), formats.ChatLevels, 0, levels)
	}
	if err != nil {
		c.opt.Notices = append(c.opt.Notices, "Check your notification settings, which may not have come along: "+err.Error()+".")
	}
	return nil
}

// shouldNotify reports whether the user wants to be notified of a message.
func (c *Session) shouldNotify(m talk.Message) bool {
	switch (*c.levels.Load())[m.Room] {
	case talk.NotifyAll:
		return !m.Own
	case talk.NotifyNothing:
		return false
	}
	return m.IsFor(c.seat.Self().Name)
}

func (w *controls) NotifyLevels() map[string]talk.NotifyLevel { return *w.session.levels.Load() }

// SetNotifyLevel also forgets the rooms that the user has left, so the limit on rooms applies to the file.
func (w *controls) SetNotifyLevel(room string, level talk.NotifyLevel) error {
	if level != talk.NotifyAll && level != talk.NotifyMentions && level != talk.NotifyNothing {
		return fmt.Errorf("unknown notification level %q: choose all, mentions or nothing", level)
	}
	c := w.session
	return w.call(func() error {
		if !c.hasRoom(room) {
			return fmt.Errorf("you are not in %s", room)
		}
		levels := map[string]talk.NotifyLevel{}
		maps.Copy(levels, w.NotifyLevels())
		maps.DeleteFunc(levels, func(name string, _ talk.NotifyLevel) bool { return !c.hasRoom(name) })
		levels[room] = level
		if err := jsonfile.Write(c.talk.Dir(), formats.ChatLevels, 0, levels); err != nil {
			return err
		}
		c.levels.Store(&levels)
		c.window.Refresh()
		return nil
	})
}
