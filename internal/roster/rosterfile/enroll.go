package rosterfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// The reasons for which Enroll refuses a device, apart from ErrNotOpen.
var (
	ErrFull    = errors.New("the invitation has admitted all its devices")
	ErrRefused = errors.New("the key or name is not allowed")
)

// Progress is the state of the devices of an invitation.
type Progress struct {
	Devices     []Device           // those that were admitted, even if they were removed since
	Unconfirmed map[curve.Key]bool // members that may not have saved their roster yet
	Roster      *Roster
	Expires     time.Time // another program may have extended the invitation
	count       int
	vacant      string // the removed name that this run may still readmit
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

func (p Progress) usedSlots() (used int) {
	for _, device := range p.Devices {
		if !device.Readmitted {
			used++
		}
	}
	return used
}

// IsComplete reports whether all expected devices have confirmed or were removed.
func (p Progress) IsComplete() bool {
	return p.usedSlots() >= p.count && p.vacant == "" && p.unconfirmedNames() == nil
}

// String returns a summary for the owner.
func (p Progress) String() string {
	text := fmt.Sprintf("%d of %d slots were used", p.usedSlots(), p.count)
	if p.vacant != "" {
		text += ", and " + p.vacant + " was not readmitted"
	}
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
// known is the argument of loadInvitations.
func (d Dir) readEnrollment(in *Invitation, known *invitations) (e enrollment, err error) {
	all, err := d.loadInvitations(known)
	if err != nil {
		return e, err
	}
	saved := all.find(in.Prefix)
	if saved == nil || saved.Nonce != in.Nonce || saved.HasEnded {
		return e, ErrNotOpen
	}
	if e, err = d.enrollmentOf(all, saved); err != nil {
		return e, err
	}
	e.vacant = e.vacantName(in)
	return e, nil
}

// enrollmentOf reads the other files for saved, an element of all.
func (d Dir) enrollmentOf(all *invitations, saved *Invitation) (e enrollment, err error) {
	e.all = all
	e.in = saved
	e.Roster, err = d.Load()
	if err != nil {
		return e, err
	}
	keys, err := d.unconfirmed()
	if err != nil {
		return e, err
	}
	e.count = e.in.Count
	e.Expires = e.in.Expires()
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

// viewEnrollment is like readEnrollment, but avoids parsing. The caller must not change the result.
func (d Dir) viewEnrollment(in *Invitation) (enrollment, error) {
	e, err := d.readEnrollment(in, in.file.Load())
	in.file.Store(e.all)
	return e, err
}

// Progress returns the state of an invitation's devices. The error matches ErrNotOpen if it has ended.
func (d Dir) Progress(in *Invitation) (Progress, error) {
	e, err := d.viewEnrollment(in)
	return e.Progress, err
}

// Enroll adds the device with key as the member PREFIX-serial, and returns a roster that lists it. An empty
// serial is derived from the key. A key that is already a member keeps its name and roles, and uses no slot.
func (d Dir) Enroll(in *Invitation, key curve.Key, serial string, now time.Time) (r *Roster, err error) {
	// Requests that change nothing never take the lock, so they cannot delay the owner's other commands.
	first, err := d.viewEnrollment(in)
	if err != nil {
		return nil, err
	}
	if device, err := first.judge(key, serial, now, nil); device == nil {
		return first.Roster, err
	}
	err = d.locked(ownerLockTimeout, func() error {
		e, err := d.readEnrollment(in, nil)
		if err != nil {
			return err
		}
		r = e.Roster
		device, err := e.judge(key, serial, now, first.Roster)
		if device == nil {
			return err
		}
		if r, err = d.successor(e.Roster, func(c *Content) error { return c.Add(key, device.Name, e.in.Roles) }); err != nil {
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
		in.file.Store(e.all)
		return d.write(r)
	})
	return r, err
}

// judge decides on a request. It returns the device to add, or nil if the key is refused or already a member.
// checked, if not nil, is a roster with which the same request has already passed.
func (e *enrollment) judge(key curve.Key, serial string, now time.Time, checked *Roster) (*Device, error) {
	if e.in.HasExpired(now) {
		return nil, ErrNotOpen
	}
	name, err := deviceName(e.in.Prefix, serial, key)
	if err != nil {
		return nil, refusal("%v", err)
	}
	member, listed := e.Roster.Policy.Member(key)
	acceptsAnyName := serial == "" && e.Unconfirmed[key]
	isCopy := listed && !acceptsAnyName && access.Fold(member.Name) != access.Fold(name)
	hadSlot := slices.ContainsFunc(e.Devices, func(other Device) bool { return other.Key == key })
	switch {
	case isCopy:
		return nil, refusal("its key belongs to the member %q: an image must not contain a roster directory; "+
			"delete this device's copy of it, and join again", member.Name)
	case listed:
		return nil, nil
	case hadSlot || e.Roster.knows(key):
		return nil, refusal("its key was removed from the roster")
	case access.Fold(name) == access.Fold(e.vacant):
		if why := e.privilegeOf(name); why != "" { // the rules may have changed during this run
			return nil, refusal("the name %q %s", name, why)
		}
		return &Device{Key: key, Name: e.vacant, Readmitted: true}, nil
	case e.usedSlots() >= e.in.Count:
		return nil, ErrFull
	}
	if why := e.conflictOf(name, checked); why != "" {
		return nil, refusal("the name %q %s: choose another serial or, if this device was reflashed, ask the owner to readmit it", name, why)
	}
	return &Device{Key: key, Name: name}, nil
}

func refusal(format string, args ...any) error {
	return errtext.New(fmt.Sprintf(format, args...), ErrRefused)
}
