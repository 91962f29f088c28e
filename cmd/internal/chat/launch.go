package chat

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

// A LastRun describes the chat that the user started last, for the menu entry.
type LastRun struct {
	Dir         string   `json:"dir"` // the absolute talk.Chat.Dir, or "" after --autostart
	IsEncrypted bool     `json:"encrypted"`
	Flags       []string `json:"flags"`          // as --name=value
	Root        string   `json:"root,omitempty"` // the absolute directory in which the record was saved

	// ReadLastRun has applied move to Dir and Flags.
	move        relocation
	storedFlags []string
}

// ReadLastRun returns the zero value if no chat has run in root.
func ReadLastRun(root string) (last LastRun, err error) {
	if last, err = jsonfile.Read[LastRun](root, formats.ChatLastRun, 0, nil); err != nil || last.Dir != "" || last.IsEncrypted {
		return last.relocated(root), err
	}
	if dirs := talk.MeshDirs(root); len(dirs) > 0 && filepath.Base(dirs[0]) != talk.OpenMeshDir {
		return last, errors.New("it had security options or a cluster, which were not recorded")
	}
	return last, nil
}

// allowAny encrypts a chat, but admits everybody unless there is also a passphrase.
const allowAny = "--allow=" + zyre.AllowAny

// isPrivate is like talk.Chat.IsPrivate for the recorded chat.
func (r LastRun) isPrivate() bool {
	return r.IsEncrypted && (r.value(secretFlag) != "" || !slices.Contains(r.Flags, allowAny))
}

// value returns the value of a flag, or "".
func (r LastRun) value(name string) string {
	for _, flag := range r.Flags {
		if value, ok := strings.CutPrefix(flag, "--"+name+"="); ok {
			return value
		}
	}
	return ""
}

// isPrivate is like talk.Chat.IsPrivate for the chat that the item starts.
func (item LoginItem) isPrivate() bool {
	return item.HasValue("--"+secretFlag+"=") || (item.hasSecurity() && !item.Has(allowAny))
}

// Save replaces the record in root.
func (r LastRun) Save(root string) error {
	r.Root = cli.Absolute(root)
	return jsonfile.Write(root, formats.ChatLastRun, 0, r)
}

// Autostart starts a chat at login. Each state directory has one login item.
type Autostart struct {
	State string   // the absolute state directory
	Mesh  []string // the flags that select the mesh, as --name=value
	Other []string // the remaining flags

	MeshNames []string // the names of all flags that can select a mesh
	Program   string   // see stableProgram
}

func (a Autostart) item() LoginItem {
	return LoginItem(fmt.Sprintf("zyre-chat-%.4x", sha256.Sum256([]byte(a.State))))
}

// IsOn reports whether a chat with this state directory and exactly these Mesh flags starts at login.
func (a Autostart) IsOn() bool {
	isOnlyInItem := func(name string) bool {
		prefix := "--" + name + "="
		isInMesh := slices.ContainsFunc(a.Mesh, func(flag string) bool { return strings.HasPrefix(flag, prefix) })
		return !isInMesh && a.item().HasValue(prefix)
	}
	return a.State != "" && a.item().WillRun() && a.item().Has(a.Mesh...) && !slices.ContainsFunc(a.MeshNames, isOnlyInItem)
}

// Set creates, replaces or removes the login item.
func (a Autostart) Set(on bool) error {
	if a.State == "" {
		return errors.New("a chat that stores nothing cannot start at login: choose a directory with --state")
	}
	if !on {
		return errors.Join(a.item().Disable(), a.setProfile("", nil))
	}
	flags := slices.Concat(a.Mesh, a.Other)
	for _, flag := range flags {
		_, value, _ := strings.Cut(flag, "=")
		if isDescriptor(value) {
			return fmt.Errorf("%s will not be available at login: use a regular file", flag)
		}
	}
	if a.Program == "" {
		return errors.New("the path of this program is unknown: add zyre chat --background in the system's settings")
	}
	return a.item().Enable(a.Program, flags)
}

// isDescriptor reports whether a path names a file descriptor, which is another file in each process.
func isDescriptor(path string) bool {
	return strings.HasPrefix(path, "/dev/fd/") || strings.HasPrefix(path, "/proc/") || path == "/dev/stdin"
}

func (w *controls) Autostart() bool { return w.session.opt.Autostart.IsOn() }

func (w *controls) SetAutostart(on bool) error {
	defer w.session.seat.Refresh()
	item := w.session.opt.Autostart.item()
	losesEncryption := item.hasSecurity() && !w.session.talk.IsEncrypted()
	losesPrivacy := item.isPrivate() && !w.session.talk.IsPrivate()
	if on && (losesEncryption || losesPrivacy) {
		return errors.New("your encrypted chat starts at login: to start this one instead, first run zyre chat --autostart off")
	}
	return w.session.opt.Autostart.Set(on)
}
