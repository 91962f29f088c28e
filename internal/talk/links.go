package talk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/meshdir"
	"github.com/zyremesh/go-zyre/zyre"
)

// When the user switches to another passphrase, the link for guests and all linked devices end, so that a return to
// an earlier passphrase lets nobody back in. The methods in this file must not be called concurrently.

// LinkFile is the file in Chat.Dir that has the token of the link for guests.
const LinkFile = "web-token"

// RememberPassphrase records that later starts use the passphrase of this chat. If they have used another one until
// now, the links of all meshes that differ only in their passphrase end. It must be called before a page is served.
func (c *Chat) RememberPassphrase() (err error) {
	if c.state == nil {
		return nil
	}
	c.state.hasSwitched, err = c.state.mesh.Remember()
	return errors.Join(err, c.RemoveEndedLinks())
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
	err := os.Remove(filepath.Join(c.Dir(), LinkFile))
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
	var returning []Device
	for _, s := range c.guests {
		returning = append(returning, s.devices()[0])
	}
	c.unlink(func(Device) bool { return true }, ErrRevoked)
	for _, d := range returning {
		d.NeedsLink = true
		c.link(d)
	}
	c.host.emit(Event{Kind: PeopleChanged})
}

// Readmit gives a device that has opened the current link its guest's seat again, and reports whether it has one.
func (c *Chat) Readmit(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.device(id)
	if d != nil {
		d.NeedsLink = false
		c.profileChanged()
	}
	return d != nil
}

// IsReplaced reports whether the user has switched from the passphrase of cfg to another one. root is an Options.Dir.
func IsReplaced(root string, cfg zyre.Config) bool { return meshdir.IsReplaced(root, cfg) }

// LastUse returns when the user last chatted in this cluster with a passphrase and no other security, or the zero time
// if that is unknown. It takes as long as deriving a key.
func LastUse(root, cluster, passphrase string) time.Time {
	return meshdir.LastUse(root, zyre.Config{Cluster: cluster, Security: &zyre.Security{Secret: passphrase}})
}
