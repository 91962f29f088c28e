package engine

import (
	"slices"
	"strings"
)

// mirrorPath returns the path of the record of a sender's mirror in a directory. No file can have that path.
func mirrorPath(dir, sender string) string { return dir + "//" + Tag(sender) }

// parentOf returns the directory of a path in the inbox, or "" for a top-level one.
func parentOf(path string) string { return path[:max(strings.LastIndexByte(path, '/'), 0)] }

// HasOtherMirror reports whether the sender's copies in top are known to come from another source.
func (e *Queue) HasOtherMirror(top File, sender, source string) bool {
	own := e.inbox.Path(top)
	isSource := func(tag string) bool { return slices.Contains(strings.Fields(source), tag) }
	for dir := own; dir != ""; dir = parentOf(dir) {
		// The implied record of a parent may come from a sibling of top.
		if r, isKnown := e.records[mirrorPath(dir, sender)]; isKnown && (dir == own || !r.IsImplied) {
			return r.Directory != "" && !slices.ContainsFunc(strings.Fields(r.Directory), isSource)
		}
	}
	return false
}
