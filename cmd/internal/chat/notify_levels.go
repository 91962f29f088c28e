package chat

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/talk"
)

// levelsFile is a JSON object that maps rooms to their notification levels.
const levelsFile = "notify.json"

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
		if err := writeSettings(c.talk.Dir(), levelsFile, levels); err != nil {
			return err
		}
		c.levels.Store(&levels)
		c.window.Refresh()
		return nil
	})
}

// readSettings decodes a JSON file into v. It does nothing if dir is empty or the file does not exist.
func readSettings(dir, name string, v any) error {
	if dir == "" {
		return nil
	}
	path := filepath.Join(dir, name)
	text, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err == nil && json.Unmarshal(text, v) != nil:
		return fmt.Errorf("%s is damaged", path)
	}
	return err
}

// writeSettings replaces a JSON file that only the user can read. It does nothing if dir is empty.
func writeSettings(dir, name string, v any) error {
	text, err := json.Marshal(v)
	if err != nil || dir == "" {
		return err
	}
	return disk.SaveBytes(filepath.Join(dir, name), 0o600, append(text, '\n'))
}
