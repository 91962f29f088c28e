package transfer

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// Unfinished is the set of files that have begun to arrive, but are not complete.
type Unfinished map[string]bool

// note updates the set from an event. A failure is final, and has its own line of output.
func (u Unfinished) note(ev *content.Event) {
	name := ev.File.Path
	if ev.Group != "" {
		name = "@" + ev.Group + "/" + name
	}
	if ev.Kind == content.Progress {
		u[name] = true
	} else {
		delete(u, name)
	}
}

// Err returns an error that lists the files, or nil if there are none.
func (u Unfinished) Err() error {
	if len(u) == 0 {
		return nil
	}
	var names []string
	for name := range u {
		names = append(names, console.Escape(name))
	}
	slices.Sort(names)
	return fmt.Errorf("stopped with %s incomplete: %s; run the command again to resume", console.Count(len(names), "file"), ShortList(names))
}
