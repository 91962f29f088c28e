package rosterfile

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// Edit modifies the content of a roster.
type Edit func(*Content) error

// Try returns the roster that Change would store, without storing it.
func (d Dir) Try(edit Edit) (*Roster, error) {
	r, err := d.Load()
	if err != nil {
		return nil, err
	}
	return d.successor(r, edit)
}

// successor applies edit to a copy of r, the directory's roster, and signs it.
func (d Dir) successor(r *Roster, edit Edit) (*Roster, error) {
	signing, err := d.SigningKey(r)
	if err != nil {
		return nil, err
	}
	draft := r.Draft()
	if err := edit(draft); err != nil {
		return nil, err
	}
	return draft.Sign(signing)
}

// SigningKey returns the key that signs r, the directory's roster.
func (d Dir) SigningKey(r *Roster) (ed25519.PrivateKey, error) {
	seed, err := d.readKey(formats.RosterSigningKey, textfile.OwnerReads)
	if errors.Is(err, fs.ErrNotExist) && d.PreparedKey() == r.Members[0].Key {
		return nil, fmt.Errorf("%s is missing, and is needed to sign the roster: restore it from a backup, or connect the drive that stores it", d.path(formats.RosterSigningKey))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("only the owner can change the roster: run this on the host of %q", r.Members[0].Name)
	}
	if err != nil {
		return nil, err
	}
	signing := ed25519.NewKeyFromSeed(seed)
	if !r.Owner.Equal(signing.Public()) {
		return nil, fmt.Errorf("%s is not the key of this roster's owner: restore it from a backup", d.path(formats.RosterSigningKey))
	}
	return signing, nil
}

// Change applies edit, then signs the new roster and stores it in the owner's directory.
func (d Dir) Change(edit Edit) (*Roster, error) { return d.change(edit, nil, nil) }

// change is like Change. If the directory still contains base, which may be nil, it stores next without calling edit.
func (d Dir) change(edit Edit, base, next *Roster) (*Roster, error) {
	if !d.IsOwner() {
		return d.Try(edit) // returns an error that says what is missing
	}
	err := d.locked(ownerLockTimeout, func() error {
		stored, err := d.Load()
		if err == nil && (base == nil || stored.Hash != base.Hash) {
			next, err = d.successor(stored, edit)
		}
		if err != nil {
			return err
		}
		return d.write(next)
	})
	return next, err
}

// Provision prepares the vacant directory of a new member, and adds its key to the roster. If the roster cannot have
// that member, it changes neither directory.
func (d Dir) Provision(member Dir, name string, roles []string) (*Roster, error) {
	fresh, err := curve.Generate()
	if err != nil {
		return nil, err
	}
	key := cmp.Or(member.PreparedKey(), fresh.PublicKey())
	add := func(c *Content) error { return c.Add(key, name, roles) }
	base, err := d.Load()
	if err != nil {
		return nil, err
	}
	next, err := d.successor(base, add)
	if err != nil {
		return nil, err
	}
	cert, err := member.PrepareWith(fresh)
	if err != nil {
		return nil, err
	}
	if cert.PublicKey() != key { // Another program has prepared it meanwhile.
		key = cert.PublicKey()
		return d.Change(add)
	}
	return d.change(add, base, next)
}

// Invitee returns the edit that adds an invited device. The edit replaces an unconfirmed member with
// the same name, which may never have received its roster.
func (d Dir) Invitee(key curve.Key, name string, roles []string) Edit {
	return func(c *Content) error {
		unconfirmed, err := d.unconfirmed()
		if err != nil {
			return err
		}
		if i := c.Find(name); i > 0 && slices.Contains(unconfirmed, c.Members[i].Key) {
			if err := c.Remove(name); err != nil {
				return err
			}
		}
		return c.Add(key, name, roles)
	}
}

// CheckInvitation returns the error that Admit would return now. replaces reports that the name belongs
// to an unconfirmed member.
func (d Dir) CheckInvitation(name string, roles []string) (replaces bool, err error) {
	r, err := d.Try(func(c *Content) error {
		replaces = c.Find(name) >= 0
		return d.Invitee(curve.Key{}, name, roles)(c)
	})
	if err != nil {
		return false, err
	}
	// Rewriting a file detects a full or read-only disk.
	return replaces, d.locked(ownerLockTimeout, func() error { return d.writeKey(formats.RosterOwner, r.Owner) })
}

// Admit calls Change with the edit of Invitee. The key is unconfirmed until Confirm is called.
func (d Dir) Admit(key curve.Key, name string, roles []string) (*Roster, error) {
	return d.Change(func(c *Content) error {
		if err := d.Invitee(key, name, roles)(c); err != nil {
			return err
		}
		return d.setUnconfirmed(key, true)
	})
}

// Confirm records that the member with key has received its roster. It writes only if the key was
// unconfirmed.
func (d Dir) Confirm(key curve.Key) error {
	if keys, err := d.unconfirmed(); !slices.Contains(keys, key) {
		return err
	}
	return d.locked(ownerLockTimeout, func() error { return d.setUnconfirmed(key, false) })
}

func (d Dir) unconfirmed() ([]curve.Key, error) {
	list, err := curve.LoadKeys(d.path(formats.RosterUnconfirmed))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, withAdvice(err, "delete that file")
	}
	keys := make([]curve.Key, len(list))
	for i := range list {
		keys[i] = list[i].Key
	}
	return keys, nil
}

// setUnconfirmed adds or removes a key. The caller must hold the lock.
func (d Dir) setUnconfirmed(key curve.Key, is bool) error {
	keys, err := d.unconfirmed()
	if err != nil {
		return err
	}
	keys = slices.DeleteFunc(keys, func(k curve.Key) bool { return k == key })
	if is {
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return d.remove(formats.RosterUnconfirmed)
	}
	var text []byte
	for _, k := range keys {
		text = append(text, k.String()+"\n"...)
	}
	return disk.SaveBytes(d.path(formats.RosterUnconfirmed), 0o600, text)
}
