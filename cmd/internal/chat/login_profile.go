package chat

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

// The user can change the chat's name and rooms, so the login item must not set them at every login. Its
// --name and --group therefore apply only to a state that has none. For an existing state, --autostart on
// leaves a loginProfile, which the next start applies once.

type loginProfile struct {
	Mesh  []string `json:"mesh"` // see Autostart.Mesh
	Name  string   `json:"name,omitempty"`
	Rooms []string `json:"rooms,omitempty"`
}

// setProfile sets the name and rooms of the chat's next start. Empty values leave the stored ones.
func (a Autostart) setProfile(name string, rooms []string) error {
	if name != "" || len(rooms) > 0 {
		return jsonfile.Write(a.State, formats.ChatLogin, 0, loginProfile{Mesh: a.Mesh, Name: name, Rooms: rooms})
	}
	if err := disk.OS.Remove(filepath.Join(a.State, formats.ChatLogin)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// yieldToProfile makes the stored name and rooms override those that come from the login item.
func (a Autostart) yieldToProfile(cfg *zyre.Config, opt *talk.Options) {
	if cfg.Name != "" && a.item().Has("--name="+cfg.Name) {
		opt.DefaultName = cfg.Name
		cfg.Name = ""
	}
	isTyped := func(room string) bool { return !a.item().Has("--group=" + room) }
	opt.ResumesRooms = !slices.ContainsFunc(cfg.Groups, isTyped)
}

// applyProfile applies what setProfile has left for this mesh, unless cfg overrides it. It reports whether
// there was anything. After an error, the chat keeps its stored name and rooms.
func (a Autostart) applyProfile(cfg *zyre.Config, opt *talk.Options) (bool, error) {
	p, err := jsonfile.Read[loginProfile](a.State, formats.ChatLogin, 0, nil)
	isEmpty := p.Name == "" && len(p.Rooms) == 0
	if isEmpty || !slices.Equal(p.Mesh, a.Mesh) {
		return false, err
	}
	cfg.Name = cmp.Or(cfg.Name, p.Name)
	hasOwnRooms := len(cfg.Groups) > 0 && !opt.ResumesRooms
	if len(p.Rooms) > 0 && !hasOwnRooms {
		cfg.Groups = p.Rooms
		opt.ResumesRooms = false
	}
	return true, nil
}
