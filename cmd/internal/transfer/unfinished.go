package transfer

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
)

// maxUnfinished limits the names in an Unfinished, because a sender can invent any number of them.
const maxUnfinished = 10_000

// Unfinished is the set of files that are still arriving, or have failed. The zero value is empty.
type Unfinished struct {
	names      map[string]bool
	overflowed bool // a name was not recorded, so its outcome is unknown
}

// Add records that a file is incomplete.
func (u *Unfinished) Add(name string) {
	switch {
	case u.names == nil:
		u.names = map[string]bool{name: true}
	case len(u.names) < maxUnfinished:
		u.names[name] = true
	case !u.names[name]:
		u.overflowed = true
	}
}

// Remove records that a file is complete, or was deleted.
func (u *Unfinished) Remove(name string) { delete(u.names, name) }

// note updates the set from an event.
func (u *Unfinished) note(ev *content.Event) {
	if ev.File.Path == "" {
		return // A refused subscription is not about a file.
	}
	name := ev.File.Path
	if ev.Group != "" {
		name = "@" + ev.Group + "/" + name
	}
	hasTransferFailed := ev.Kind == content.Failed && !ev.File.Deleted
	if ev.Kind == content.Progress || hasTransferFailed {
		u.Add(name)
	} else {
		u.Remove(name)
	}
}

// Err returns an error that lists the files, or nil if there are none.
func (u *Unfinished) Err() error {
	const advice = "check for FAILED lines, and run the command again to resume"
	if u.overflowed {
		return fmt.Errorf("more than %d files were incomplete, and some may still be; %s", maxUnfinished, advice)
	}
	if len(u.names) == 0 {
		return nil
	}
	var names []string
	for name := range u.names {
		names = append(names, console.Escape(name))
	}
	slices.Sort(names)
	return fmt.Errorf("stopped with %s incomplete: %s; %s", console.Count(len(names), "file"), ShortList(names), advice)
}
