package rosterfile

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

const (
	invitationsVersion = 1
	// maxInvitations limits the size of that file, in bytes.
	maxInvitations = 16 << 20
)

// ErrNotOpen means that an invitation was revoked, or was ended by another program.
var ErrNotOpen = errors.New("the invitation is no longer open")

// Terms are what the owner chooses for a fleet invitation, which admits many devices with one code.
type Terms struct {
	Prefix string        `json:"prefix"`
	Roles  []string      `json:"roles"`
	Count  int           `json:"count"`
	For    time.Duration `json:"for"`
}

// Invitation is a saved fleet invitation. It contains no secret: the code is derived from Nonce and the
// signing key. Each run of the invitation has its own copy, which it passes to Enroll and Progress.
type Invitation struct {
	Terms
	Nonce   string    `json:"nonce"`
	Created time.Time `json:"created"` // or when the expiry was last extended
	Devices []Device  `json:"devices"` // in order of admission
	// HasEnded means that it has expired or was used up, and is stored only for ReuseInvitation.
	HasEnded bool `json:"-"`
	// Previous is the other code of this prefix, or nil. It admits nobody until Reuse.Previous restores it.
	Previous *Invitation `json:"previous,omitempty"`
	// IsReplacement means that it is the newer of the two.
	IsReplacement bool `json:"replacement,omitempty"`

	// The remaining fields belong to one run.

	readmit     string                      // the removed name that one new key may take
	readmitFrom int                         // the number of devices when the run began
	file        atomic.Pointer[invitations] // formats.RosterInvitations as it was last read or written; it is shared, and must not change
}

// Device is a key that an invitation has admitted.
type Device struct {
	Key  curve.Key `json:"key"`
	Name string    `json:"name"`
	// Readmitted means that it has taken a removed name, which uses no slot.
	Readmitted bool `json:"readmitted,omitempty"`
}

// invitations contains the newest invitation of each prefix, unless that was revoked.
type invitations struct {
	list []*Invitation
	text []byte // the file that was read or written
}

// storedInvitations is the content of formats.RosterInvitations.
type storedInvitations struct {
	Version int           `json:"version"`
	Open    []*Invitation `json:"invitations"`
	Ended   []*Invitation `json:"ended,omitempty"`
}

// Expires returns the time at which the code stops working.
func (in *Invitation) Expires() time.Time { return in.Created.Add(in.For) }

// HasExpired reports whether the code has stopped working at now.
func (in *Invitation) HasExpired(now time.Time) bool { return !now.Before(in.Expires()) }

// IsOpen reports whether running the invitation at now would resume it.
func (in *Invitation) IsOpen(now time.Time) bool { return !in.HasEnded && !in.HasExpired(now) }

// checkClock keeps a host that boots in 1970 from accepting an expired code for decades.
func (in *Invitation) checkClock(now time.Time) error {
	if now.Before(in.Created) {
		return fmt.Errorf("the clock shows %s, but the invitation for %q was created at %s: set the clock, or revoke the invitation",
			now.UTC().Format(time.RFC3339), in.Prefix, in.Created.Format(time.RFC3339))
	}
	return nil
}

// checkResumable returns an error unless the invitation can continue at now with the given terms.
func (in *Invitation) checkResumable(terms Terms, now time.Time) error {
	if err := in.checkClock(now); err != nil {
		return err
	}
	sameRoles := slices.Equal(foldedSet(terms.Roles), foldedSet(in.Roles))
	sameTime := terms.For == 0 || terms.For == in.For
	if terms.Count == in.Count && sameRoles && sameTime {
		return nil
	}
	flags := fmt.Sprintf("--count %d --for %v", in.Count, in.For)
	if len(in.Roles) > 0 {
		flags += " --role " + strings.Join(in.Roles, ",")
	}
	return fmt.Errorf("an invitation for %q is open with other terms: resume it with %s, change it with --extend, or end it with --revoke", in.Prefix, flags)
}

func foldedSet(words []string) (set []string) {
	for _, word := range words {
		set = append(set, access.Fold(word))
	}
	slices.Sort(set)
	return slices.Compact(set)
}

// find returns the invitation for a prefix, or nil.
func (all *invitations) find(prefix string) *Invitation {
	for _, in := range all.list {
		if access.Fold(in.Prefix) == access.Fold(prefix) {
			return in
		}
	}
	return nil
}

func (all *invitations) remove(in *Invitation) {
	all.list = slices.DeleteFunc(all.list, func(other *Invitation) bool { return other == in })
}

// loadInvitations reads the file. It returns known, which may be nil, if the file has not changed.
func (d Dir) loadInvitations(known *invitations) (*invitations, error) {
	path := d.path(formats.RosterInvitations)
	data, err := textfile.Bytes(path, maxInvitations, textfile.GroupWrites)
	if errors.Is(err, fs.ErrNotExist) {
		return &invitations{}, nil
	}
	if err != nil {
		return nil, err
	}
	if known != nil && bytes.Equal(data, known.text) {
		return known, nil
	}
	var stored storedInvitations
	err = json.Unmarshal(data, &stored)
	if stored.Version > invitationsVersion {
		return nil, disk.Newer(path, stored.Version, invitationsVersion)
	}
	all := &invitations{list: append(stored.Open, stored.Ended...), text: data}
	if err != nil || stored.Version != invitationsVersion || slices.ContainsFunc(all.list, (*Invitation).isDamaged) {
		return nil, fmt.Errorf("%s is damaged: delete it, which revokes all invitations with --count", path)
	}
	for _, in := range stored.Ended {
		in.HasEnded = true
	}
	return all, nil
}

// isDamaged reports whether a stored invitation, which may be nil, lacks the nonce of a code.
func (in *Invitation) isDamaged() bool {
	if in == nil || in.Nonce == "" {
		return true
	}
	return in.Previous != nil && in.Previous.isDamaged()
}

// saveInvitations replaces the file, or removes it if it would be empty. The caller must hold the lock.
func (d Dir) saveInvitations(all *invitations) error {
	if len(all.list) == 0 {
		return d.remove(formats.RosterInvitations)
	}
	stored := storedInvitations{Version: invitationsVersion}
	for _, in := range all.list {
		if in.HasEnded {
			stored.Ended = append(stored.Ended, in)
		} else {
			stored.Open = append(stored.Open, in)
		}
	}
	data, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	if len(data) >= maxInvitations {
		return fmt.Errorf("%s would exceed %d bytes: revoke the invitations that you no longer need", d.path(formats.RosterInvitations), maxInvitations)
	}
	all.text = append(data, '\n')
	return disk.SaveBytes(d.path(formats.RosterInvitations), 0o600, all.text)
}

// Invitations returns the saved invitations, including those that have expired or ended.
func (d Dir) Invitations() ([]*Invitation, error) {
	all, err := d.loadInvitations(nil)
	if err != nil {
		return nil, err
	}
	return all.list, nil
}

// Invitation returns the saved invitation for a prefix, which may have expired or ended, or nil.
func (d Dir) Invitation(prefix string) (*Invitation, error) {
	all, err := d.loadInvitations(nil)
	if err != nil {
		return nil, err
	}
	return all.find(prefix), nil
}

// OpenInvitation resumes the invitation for terms.Prefix. If none is open, it saves a new one, which
// keeps an earlier one as Previous. If terms.For is zero, a new invitation lasts for defaultTime.
func (d Dir) OpenInvitation(terms Terms, defaultTime time.Duration, now time.Time) (in *Invitation, err error) {
	if err := d.checkTerms(terms); err != nil {
		return nil, err
	}
	err = d.locked(ownerLockTimeout, func() error {
		all, err := d.loadInvitations(nil)
		if err != nil {
			return err
		}
		for _, old := range all.list {
			old.HasEnded = !old.IsOpen(now)
		}
		if in = all.find(terms.Prefix); in != nil && !in.HasEnded {
			return in.checkResumable(terms, now)
		}
		previous, err := d.retire(all, in)
		if err != nil {
			return err
		}
		terms.For = cmp.Or(terms.For, defaultTime)
		in = &Invitation{Terms: terms, Nonce: rand.Text(), Created: now.UTC(), Previous: previous, IsReplacement: previous != nil}
		all.list = append(all.list, in)
		return d.saveInvitations(all)
	})
	return in, err
}

// checkTerms returns an error if no device could be admitted on these terms.
func (d Dir) checkTerms(terms Terms) error {
	const maxPrefix = access.MaxWord - len("-") - 2*defaultSerialBytes
	switch err := access.CheckWord(terms.Prefix); {
	case err != nil:
		return fmt.Errorf("the prefix %.80q %w", terms.Prefix, err)
	case len(terms.Prefix) > maxPrefix:
		return fmt.Errorf("the prefix %q is %d bytes long: the limit is %d", terms.Prefix, len(terms.Prefix), maxPrefix)
	case terms.Count < 1 || terms.Count >= MaxMembers:
		return fmt.Errorf("an invitation admits 1 to %d devices, not %d", MaxMembers-1, terms.Count)
	case terms.For < 0:
		return fmt.Errorf("an invitation cannot last for %v: the time must be positive", terms.For)
	}
	_, err := d.Try(func(c *Content) error {
		return c.Add(curve.Key{}, terms.Prefix+"-"+defaultSerial(curve.Key{}), terms.Roles)
	})
	return err
}

// EndInvitation marks an invitation as ended if isOver is true for its current state, which it returns.
// The error matches ErrNotOpen if it has ended before.
func (d Dir) EndInvitation(in *Invitation, isOver func(Progress) bool) (final Progress, hasEnded bool, err error) {
	err = d.locked(ownerLockTimeout, func() error {
		e, err := d.readEnrollment(in, nil)
		final = e.Progress
		if err != nil || !isOver(final) {
			return err
		}
		hasEnded = true
		e.in.HasEnded = true
		return d.saveInvitations(e.all)
	})
	return final, hasEnded, err
}

// RevokeInvitation deletes the invitation for a prefix, even if it has ended, so that neither its code
// nor the previous one ever works again. It returns the final state, with the devices of both.
func (d Dir) RevokeInvitation(prefix string) (final Progress, err error) {
	missing := fmt.Errorf("%s has no open invitation for %q: it was revoked, or was created with another NAME or roster directory", d, prefix)
	if !d.has(formats.RosterInvitations) {
		return final, missing // the directory may not exist, and cannot be locked then
	}
	err = d.locked(ownerLockTimeout, func() error {
		all, err := d.loadInvitations(nil)
		if err != nil {
			return err
		}
		in := all.find(prefix)
		if in == nil {
			return missing
		}
		e, err := d.enrollmentOf(all, in)
		if err != nil {
			return err
		}
		final = e.Progress
		if in.Previous != nil {
			final.Devices = slices.Concat(in.Previous.Devices, final.Devices)
		}
		all.remove(in)
		return d.saveInvitations(all)
	})
	return final, err
}
