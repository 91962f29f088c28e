package rosterfile

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

const (
	// invitationsFile starts with a dot, so that release 0.4.0 and earlier ignore it in a vacant directory.
	invitationsFile    = ".invitations"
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
// signing key.
type Invitation struct {
	Terms
	Nonce   string    `json:"nonce"`
	Created time.Time `json:"created"`
	Devices []Device  `json:"devices"` // in order of admission
}

// Device is a key that has used a slot of an invitation.
type Device struct {
	Key  curve.Key `json:"key"`
	Name string    `json:"name"`
}

// invitations is the content of invitationsFile.
type invitations struct {
	Version int           `json:"version"`
	Open    []*Invitation `json:"invitations"`
}

// Expires returns the time at which the code stops working.
func (in *Invitation) Expires() time.Time { return in.Created.Add(in.For) }

// HasExpired reports whether the code has stopped working at now.
func (in *Invitation) HasExpired(now time.Time) bool { return !now.Before(in.Expires()) }

// checkResumable returns an error unless the invitation can continue at now with the given terms.
func (in *Invitation) checkResumable(terms Terms, now time.Time) error {
	// Otherwise, a host that boots in 1970 would accept an expired code for decades.
	if now.Before(in.Created) {
		return fmt.Errorf("the clock shows %s, but the invitation for %q was created at %s: set the clock, or revoke the invitation",
			now.UTC().Format(time.RFC3339), in.Prefix, in.Created.Format(time.RFC3339))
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
	return fmt.Errorf("an invitation for %q is open with other terms: resume it with %s, or end it with --revoke", in.Prefix, flags)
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
	for _, in := range all.Open {
		if access.Fold(in.Prefix) == access.Fold(prefix) {
			return in
		}
	}
	return nil
}

func (d Dir) loadInvitations() (*invitations, error) {
	path := d.path(invitationsFile)
	data, err := textfile.Bytes(path, maxInvitations, textfile.GroupWrites)
	if errors.Is(err, fs.ErrNotExist) {
		return &invitations{Version: invitationsVersion}, nil
	}
	if err != nil {
		return nil, err
	}
	all := &invitations{}
	err = json.Unmarshal(data, all)
	if all.Version > invitationsVersion {
		return nil, disk.Newer(path, all.Version, invitationsVersion)
	}
	isDamaged := func(in *Invitation) bool { return in == nil || in.Nonce == "" }
	if err != nil || all.Version != invitationsVersion || slices.ContainsFunc(all.Open, isDamaged) {
		return nil, fmt.Errorf("%s is damaged: delete it, which revokes all invitations with --count", path)
	}
	return all, nil
}

// saveInvitations replaces the file, or removes it if it would be empty. The caller must hold the lock.
func (d Dir) saveInvitations(all *invitations) error {
	if len(all.Open) == 0 {
		return d.remove(invitationsFile)
	}
	data, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return disk.SaveBytes(d.path(invitationsFile), 0o600, append(data, '\n'))
}

// Invitation returns the saved invitation for a prefix, which may have expired, or nil.
func (d Dir) Invitation(prefix string) (*Invitation, error) {
	all, err := d.loadInvitations()
	if err != nil {
		return nil, err
	}
	return all.find(prefix), nil
}

// OpenInvitation resumes the invitation for terms.Prefix. If there is none, or it has expired, it saves a
// new one. If terms.For is zero, a new invitation lasts for defaultTime.
func (d Dir) OpenInvitation(terms Terms, defaultTime time.Duration, now time.Time) (in *Invitation, err error) {
	if err := d.checkTerms(terms); err != nil {
		return nil, err
	}
	err = d.locked(ownerLockTimeout, func() error {
		all, err := d.loadInvitations()
		if err != nil {
			return err
		}
		all.Open = slices.DeleteFunc(all.Open, func(old *Invitation) bool { return old.HasExpired(now) })
		if in = all.find(terms.Prefix); in != nil {
			return in.checkResumable(terms, now)
		}
		if terms.For == 0 {
			terms.For = defaultTime
		}
		in = &Invitation{Terms: terms, Nonce: rand.Text(), Created: now.UTC()}
		all.Open = append(all.Open, in)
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

// EndInvitation deletes an invitation, so that its code never works again, and returns its final state.
// The error matches ErrNotOpen if it was deleted before.
func (d Dir) EndInvitation(in *Invitation) (final Progress, err error) {
	err = d.locked(ownerLockTimeout, func() error {
		e, err := d.readEnrollment(in)
		if err != nil {
			return err
		}
		final = e.Progress
		e.all.Open = slices.DeleteFunc(e.all.Open, func(other *Invitation) bool { return other == e.in })
		return d.saveInvitations(e.all)
	})
	return final, err
}

// reload returns the saved invitations, and among them the current state of in.
func (d Dir) reload(in *Invitation) (all *invitations, saved *Invitation, err error) {
	if all, err = d.loadInvitations(); err != nil {
		return nil, nil, err
	}
	saved = all.find(in.Prefix)
	if saved == nil || saved.Nonce != in.Nonce {
		return nil, nil, ErrNotOpen
	}
	return all, saved, nil
}
