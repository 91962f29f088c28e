package rosterfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
)

// The reasons for which Enroll refuses a device, apart from ErrNotOpen.
var (
	ErrFull    = errors.New("the invitation has admitted all its devices")
	ErrRefused = errors.New("the key or name is not allowed")
)

// Progress is the state of the devices of an invitation.
type Progress struct {
	Devices     []Device           // those that have used a slot, even if they were removed since
	Unconfirmed map[curve.Key]bool // members that may not have saved their roster yet
	Roster      *Roster
	count       int
}

// maxNamed limits the names in the text of a Progress.
const maxNamed = 20

// unconfirmedNames returns the names of the invitation's devices that have not confirmed.
func (p Progress) unconfirmedNames() (names []string) {
	for _, device := range p.Devices {
		if p.Unconfirmed[device.Key] {
			names = append(names, device.Name)
		}
	}
	return names
}

// IsComplete reports whether every slot belongs to a device that has confirmed or was removed.
func (p Progress) IsComplete() bool { return len(p.Devices) >= p.count && p.unconfirmedNames() == nil }

// String returns a summary for the owner.
func (p Progress) String() string {
	text := fmt.Sprintf("%d of %d slots were used", len(p.Devices), p.count)
	names := p.unconfirmedNames()
	if len(names) > maxNamed {
		names = append(names[:maxNamed], fmt.Sprintf("and %d more", len(names)-maxNamed))
	}
	if names != nil {
		text += " (not confirmed: " + strings.Join(names, ", ") + ")"
	}
	return text
}

// enrollment is a consistent view of the files that an admission changes.
type enrollment struct {
	Progress
	all *invitations
	in  *Invitation // an element of all
}

// readEnrollment needs no lock, because of the order in which it reads and Enroll writes: every device
// that it finds, except the last, is in the roster, and is listed as unconfirmed until it confirms.
func (d Dir) readEnrollment(in *Invitation) (e enrollment, err error) {
	e.all, e.in, err = d.reload(in)
	if err != nil {
		return e, err
	}
	e.Roster, err = d.Load()
	if err != nil {
		return e, err
	}
	keys, err := d.unconfirmed()
	if err != nil {
		return e, err
	}
	e.count = e.in.Count
	e.Devices = e.in.Devices
	// If the owner was killed before it signed, the last device never got its slot.
	if last := len(e.Devices) - 1; last >= 0 && !e.Roster.knows(e.Devices[last].Key) {
		e.Devices = e.Devices[:last]
	}
	e.Unconfirmed = map[curve.Key]bool{}
	for _, key := range keys {
		if _, listed := e.Roster.Policy.Member(key); listed {
			e.Unconfirmed[key] = true
		}
	}
	return e, nil
}

// knows reports whether key belongs to a member or a former member.
func (r *Roster) knows(key curve.Key) bool {
	_, listed := r.Policy.Member(key)
	return listed || slices.ContainsFunc(r.Former, func(m access.Member) bool { return m.Key == key })
}

// Progress returns the state of an invitation's devices. The error matches ErrNotOpen if it has ended.
func (d Dir) Progress(in *Invitation) (Progress, error) {
	e, err := d.readEnrollment(in)
	return e.Progress, err
}

// Enroll adds the device with key as the member PREFIX-serial, and returns a roster that lists it. An empty
// serial is derived from the key. A key that is already a member keeps its name and roles, and uses no slot.
func (d Dir) Enroll(in *Invitation, key curve.Key, serial string, now time.Time) (r *Roster, err error) {
	// Requests that change nothing never take the lock, so they cannot delay the owner's other commands.
	e, device, err := d.judge(in, key, serial, now)
	if err != nil || device == nil {
		return e.Roster, err
	}
	err = d.locked(ownerLockTimeout, func() error {
		e, device, err := d.judge(in, key, serial, now)
		r = e.Roster
		if err != nil || device == nil {
			return err
		}
		if r, err = d.Try(func(c *Content) error { return c.Add(key, device.Name, e.in.Roles) }); err != nil {
			return err
		}
		if err := d.setUnconfirmed(key, true); err != nil {
			return err
		}
		// The slot is saved before the roster, so that no crash admits more devices than the count.
		e.in.Devices = append(e.Devices, *device)
		if err := d.saveInvitations(e.all); err != nil {
			return err
		}
		return disk.SaveBytes(d.path(rosterFile), 0o600, r.Text)
	})
	return r, err
}

// judge decides on a request. It returns the device to add, or nil if the key is already a member.
func (d Dir) judge(in *Invitation, key curve.Key, serial string, now time.Time) (enrollment, *Device, error) {
	e, err := d.readEnrollment(in)
	if err != nil {
		return e, nil, err
	}
	if e.in.HasExpired(now) {
		return e, nil, ErrNotOpen
	}
	name, err := deviceName(e.in.Prefix, serial, key)
	if err != nil {
		return e, nil, refusal("%v", err)
	}
	member, listed := e.Roster.Policy.Member(key)
	acceptsAnyName := serial == "" && e.Unconfirmed[key]
	isCopy := listed && !acceptsAnyName && access.Fold(member.Name) != access.Fold(name)
	hadSlot := slices.ContainsFunc(e.Devices, func(other Device) bool { return other.Key == key })
	switch {
	case isCopy:
		return e, nil, refusal("its key belongs to the member %q: an image must not contain a roster directory; "+
			"delete this device's copy of it, and join again", member.Name)
	case listed:
		return e, nil, nil
	case hadSlot || e.Roster.knows(key):
		return e, nil, refusal("its key was removed from the roster")
	case len(e.Devices) >= e.in.Count:
		return e, nil, ErrFull
	}
	if why := e.conflictOf(name); why != "" {
		return e, nil, refusal("the name %q %s: choose another serial", name, why)
	}
	return e, &Device{Key: key, Name: name}, nil
}

func refusal(format string, args ...any) error {
	return errtext.New(fmt.Sprintf(format, args...), ErrRefused)
}
