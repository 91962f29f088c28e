package meshdir

import (
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/zyre"
)

// A switch to another passphrase ends the links for guests and devices in the whole family. It only marks the
// directories, which needs no lock and can be repeated after a crash. The chat that runs in each one does the rest.

// The values of record.Standing. A directory has none until the user makes a switch.
const (
	remembered = "remembered" // later starts use its passphrase
	replaced   = "replaced"
)

// The values of record.Links. Release 0.9.0 and earlier store none, and leave links valid after a switch.
const (
	linksValid = "valid"
	linksEnded = "ended"
)

// links returns record.Links, with a default that depends on whether the user has left the directory.
func (r record) links(isLeft bool) string {
	switch {
	case r.Links != "":
		return r.Links
	case isLeft:
		return linksEnded
	}
	return linksValid
}

// Remember records that later starts use the passphrase of the result of Choose. It reports whether they have used
// another one until now, in which case the links of this directory end too.
func (d *Dir) Remember() (isSwitch bool, err error) {
	family := d.filter(d.isInFamily)
	isSwitch = d.IsChosen || d.WasReplaced() || slices.ContainsFunc(family, (*Dir).WasRemembered)
	if !isSwitch && d.WasRemembered() {
		return false, nil
	}
	if isSwitch {
		err = d.EndLinks()
	}
	for _, other := range family {
		err = errors.Join(err, other.update(func(r *record) {
			r.Standing = replaced
			r.Links = linksEnded
		}))
	}
	if err != nil {
		return isSwitch, err // without the last mark, the next start tries again
	}
	return isSwitch, d.update(func(r *record) { r.Standing = remembered })
}

// WasRemembered reports whether Remember had chosen the directory before this start.
func (d *Dir) WasRemembered() bool { return d.record.Standing == remembered }

// WasReplaced reports whether Remember had chosen a related directory instead, before this start.
func (d *Dir) WasReplaced() bool { return d.record.Standing == replaced }

// EndLinks marks the links of the directory as ended. After an error, only this process knows that.
func (d *Dir) EndLinks() error {
	d.hasEndedLinks = true
	return d.update(func(r *record) { r.Links = linksEnded })
}

// HasEndedLinks reports whether the directory has that mark, which another process may set at any time.
func (d *Dir) HasEndedLinks() bool { return d.hasEndedLinks || readRecord(d.Path).Links == linksEnded }

// MarkLinksRemoved clears the mark, once the directory stores none of the links that have ended.
func (d *Dir) MarkLinksRemoved() error {
	err := d.update(func(r *record) { r.Links = linksValid })
	d.hasEndedLinks = err != nil
	return err
}

// update changes the record as it is on disk now. It leaves d.record alone, which other goroutines may be reading.
func (d *Dir) update(change func(*record)) error {
	onDisk := &Dir{Path: d.Path}
	if err := onDisk.Load(); err != nil && !errors.Is(err, disk.ErrDamaged) {
		return err
	}
	r := onDisk.record
	if r.Version == 0 {
		r = d.record
	}
	change(&r)
	return onDisk.write(r)
}

// IsReplaced reports whether the user has switched from the passphrase of cfg to another one. It writes nothing.
func IsReplaced(root string, cfg zyre.Config) bool {
	isReplaced := func(d *Dir) bool { return d.WasReplaced() && d.name() != Open }
	hasPassphrase := cfg.Security != nil && cfg.Security.Secret != ""
	if !hasPassphrase || !slices.ContainsFunc(list(root), isReplaced) { // Choose is slow with a passphrase
		return false
	}
	d, err := Choose(root, cfg, false)
	return err == nil && isReplaced(d)
}

// LastUse returns when a chat last ran in the mesh of cfg, or the zero time if that is unknown.
func LastUse(root string, cfg zyre.Config) time.Time {
	d, err := Choose(root, cfg, false)
	if err != nil {
		return time.Time{}
	}
	return d.saved
}
