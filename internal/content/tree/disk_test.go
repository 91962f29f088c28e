package tree

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// A disk is the model of a copy. It performs a plan as a file system would, and refuses what one could not do.
type disk struct {
	entries map[string]Local
	moved   []Local // what was renamed or set aside
	deleted []Local // or replaced
	errs    []error
}

func newDisk(local []Local) *disk {
	d := &disk{entries: map[string]Local{}}
	for _, l := range local {
		d.entries[l.Name] = l
	}
	return d
}

func (d *disk) failf(format string, args ...any) {
	d.errs = append(d.errs, fmt.Errorf(format, args...))
}

// examine lists some names, their parents, and everything below them.
func (d *disk) examine(tops ...string) (local []Local) {
	for _, name := range slices.Sorted(maps.Keys(d.entries)) {
		if slices.ContainsFunc(tops, func(top string) bool { return isWithin(name, top) || isWithin(top, name) }) {
			local = append(local, d.entries[name])
		}
	}
	return local
}

// below returns the entries in a directory, at any depth.
func (d *disk) below(dir string) []Local {
	return slices.DeleteFunc(d.examine(dir), func(l Local) bool { return l.Kind == Gone || isWithin(dir, l.Name) })
}

func (d *disk) apply(plan *Plan, source Listing, policy *Policy) error {
	for _, e := range plan.Mark {
		l := d.entries[e.Name]
		d.entries[e.Name] = Local{Entry: l.Entry, Owner: l.Owner, Mark: Marked, IsPinned: l.IsPinned}
	}
	for _, e := range plan.Restrict {
		l := d.entries[e.Name]
		mode := policy.ModeOf(e, &l)
		if l.Kind != Dir || mode&^l.Mode != 0 {
			d.failf("restricting %q from %o to %o", e.Name, l.Mode, mode)
		}
		l.Mode = mode
		d.entries[e.Name] = l
	}
	for _, r := range plan.Clear {
		d.remove(r)
	}
	for _, put := range plan.Put {
		d.put(put, func(name string) *Entry { return cmp.Or(plan.Dirs[name], source.Get(name)) })
	}
	for _, pair := range plan.Touch {
		d.touch(pair, policy)
	}
	for _, r := range plan.Delete {
		d.remove(r)
	}
	for _, pair := range plan.Open {
		d.touch(pair, policy)
	}
	return errors.Join(d.errs...)
}

func (d *disk) touch(pair Pair, policy *Policy) {
	l := d.entries[pair.Name]
	if l.Kind == File && (l.Owner == Own || (l.Owner == Yielded && policy.TakesOver)) {
		l = Local{Entry: l.Entry, Owner: Own, Mark: Marked, IsPinned: l.IsPinned}
		l.ModTime = pair.ModTime
	}
	l.Mode = policy.ModeOf(pair.Entry, &l)
	d.entries[pair.Name] = l
}

func (d *disk) remove(r Removal) {
	l, exists := d.entries[r.Name]
	switch {
	case r.Kind == Gone:
		if l.Kind == Gone {
			delete(d.entries, r.Name)
		}
	case !exists || l != *r.Local || r.Action == Keep:
		d.failf("removing %q, which is not there", r.Name)
	case r.Action != Delete:
		for _, inner := range append(d.below(r.Name), l) {
			d.moved = append(d.moved, inner)
			delete(d.entries, inner.Name)
		}
	case len(d.below(r.Name)) == 0:
		d.deleted = append(d.deleted, l)
		delete(d.entries, r.Name)
	}
}

// put stores an entry. Like the store, it creates its directories, and gives its own their permissions.
func (d *disk) put(put Put, parentOf func(string) *Entry) {
	for name := put.Name; name != ""; {
		name = Parent(name)
		switch l, exists := d.entries[name]; {
		case !exists || l.Kind == Gone:
			d.entries[name] = Local{Entry: *parentOf(name), Owner: Own, Mark: Marked}
		case l.Kind != Dir:
			d.failf("storing %q below a file", put.Name)
		case l.Owner == Own && parentOf(name).Mode&^l.Mode != 0:
			d.failf("storing %q opens %q", put.Name, name)
		}
	}
	if l, exists := d.entries[put.Name]; exists && l.Kind != Gone {
		if l.Kind != File || put.Kind == Dir || put.NeedsClear {
			d.failf("storing %q, although something is in the way", put.Name)
		}
		d.deleted = append(d.deleted, l)
	}
	l := Local{Entry: *put.Entry, Owner: Own, Mark: Marked}
	if l.Kind != Dir {
		l.Kind = File
	}
	d.entries[put.Name] = l
}
