package talk

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/chat/meshdir"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// When the user switches to another passphrase, the link for guests and all linked devices end, so that a return to
// an earlier passphrase lets nobody back in. The methods in this file must not be called concurrently.

// LinkFile is the file in Chat.Dir that has the token of the link for guests.
const LinkFile = formats.ChatLink

// RememberPassphrase records that later starts use the passphrase of this chat. If they have used another one until
// now, the links of all meshes that differ only in their passphrase end. It must be called before a page is served.
func (c *Chat) RememberPassphrase() (err error) {
	if c.state == nil {
		return nil
	}
	mesh := c.state.mesh
	c.state.hasSwitched, err = mesh.Remember()
	if c.state.hasSwitched || !mesh.WasRemembered() {
		c.earlier.changing.Lock()
		for _, old := range mesh.Earlier() {
			if old.HasEndedLinks() {
				_ = removeStoredLinks(old.Path) // the mark stays, so the chat that runs there repeats this
			}
		}
		c.earlier.changing.Unlock()
	}
	return errors.Join(err, c.RemoveEndedLinks())
}

// removeStoredLinks is like RemoveEndedLinks for a directory in which no chat is running. The mark alone would not
// stop release 0.9.0, which ignores and erases it.
func removeStoredLinks(dir string) error {
	lock, err := disk.LockBeside(filepath.Join(dir, identityFile))
	if err != nil {
		return err
	}
	defer lock.Close()
	_ = disk.OS.Remove(filepath.Join(dir, LinkFile)) // the devices must go even if this fails
	path := filepath.Join(dir, profileFile)
	info, statErr := os.Stat(path)
	p, err := jsonfile.Read[profile](dir, profileFile, stateVersion, nil)
	if err := cmp.Or(statErr, err); err != nil || len(p.Guests)+len(p.Devices) == 0 {
		return err
	}
	for _, g := range p.Guests {
		if model.IsHex(g.ID, model.GuestDigits) {
			p.Devices = append(p.Devices, Device{ID: g.ID, Guest: g.ID}) // as in restoreDevices
		}
	}
	p.Devices = lockedOut(p.Devices)
	if err := jsonfile.Write(dir, profileFile, stateVersion, p); err != nil {
		return err
	}
	return disk.OS.Chtimes(path, time.Time{}, info.ModTime()) // it shows when the mesh was last used
}

// HasSwitched reports whether RememberPassphrase has found a switch.
func (c *Chat) HasSwitched() bool { return c.state != nil && c.state.hasSwitched }

// EndLinks ends the links of a chat that is about to restart with another passphrase. It disconnects nobody.
func (c *Chat) EndLinks() error {
	if c.state == nil {
		return nil
	}
	return c.state.mesh.EndLinks()
}

// HasEndedLinks reports whether RemoveEndedLinks has work to do. A chat in another process can cause that.
func (c *Chat) HasEndedLinks() bool { return c.state != nil && c.state.mesh.HasEndedLinks() }

// RemoveEndedLinks removes the link for guests and the linked devices, if they have ended. Guests keep their seats:
// see Readmit. No page may be served during the call, or after an error.
func (c *Chat) RemoveEndedLinks() error {
	if !c.HasEndedLinks() {
		return nil
	}
	c.lockOutDevices()
	err := disk.OS.Remove(filepath.Join(c.Dir(), LinkFile))
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		err = c.Save()
	}
	if err == nil {
		err = c.state.mesh.MarkLinksRemoved()
	}
	if err != nil {
		return fmt.Errorf("cannot remove the links from before the change of passphrase: %w", err)
	}
	return nil
}

// lockOutDevices unlinks all devices, but lets the oldest of each guest return.
func (c *Chat) lockOutDevices() {
	c.mu.Lock()
	defer c.mu.Unlock()
	var all []Device
	for _, d := range c.devices {
		all = append(all, d.Device)
	}
	c.unlink(func(Device) bool { return true }, ErrRevoked)
	for _, d := range lockedOut(all) {
		c.link(d)
	}
	c.host.emit(Event{Kind: PeopleChanged})
}

// lockedOut returns the first device of each guest, under its lockedID.
func lockedOut(devices []Device) (returning []Device) {
	for _, d := range devices {
		isFirst := !slices.ContainsFunc(returning, func(other Device) bool { return other.Guest == d.Guest })
		if d.Guest != "" && isFirst && model.IsHex(d.ID, model.GuestDigits) {
			d.ID = lockedID(d.ID)
			returning = append(returning, d)
		}
	}
	return returning
}

// lockedID returns an ID that no browser has, but that Readmit recognizes. Release 0.9.0 would drop a flag instead.
func lockedID(id string) string {
	const zeros = "00000000"
	return zeros + id[min(len(zeros), len(id)):]
}

// Readmit gives a device that has opened the current link its guest's seat again, and reports whether it has one.
func (c *Chat) Readmit(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := cmp.Or(c.device(id), c.device(lockedID(id)))
	if d != nil {
		d.ID = id
		c.profileChanged()
	}
	return d != nil
}

// WasReplaced reports whether the user had switched from this chat's passphrase to another one. cfg is that of Start.
// A chat that stores nothing calls IsReplaced with root.
func (c *Chat) WasReplaced(root string, cfg zyre.Config) bool {
	if c.state == nil {
		return IsReplaced(root, cfg)
	}
	return c.state.mesh.WasReplaced()
}

// IsReplaced is like Chat.WasReplaced for the chats in root, which is an Options.Dir. It can take as long as deriving a key.
func IsReplaced(root string, cfg zyre.Config) bool { return meshdir.IsReplaced(root, cfg) }

// LastUse returns when the user last chatted in this cluster with a passphrase and no other security, or the zero time
// if that is unknown. It takes as long as deriving a key.
func LastUse(root, cluster, passphrase string) time.Time {
	return meshdir.LastUse(root, zyre.Config{Cluster: cluster, Security: &zyre.Security{Secret: passphrase}})
}
