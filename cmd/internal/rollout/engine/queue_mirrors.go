package engine

import "strings"

// mirrorPath returns the path of the record of a sender's mirror in a directory. No file can have that path.
func mirrorPath(dir, sender string) string { return dir + "//" + Tag(sender) }

// parentOf returns the directory of a path in the inbox, or "" for a top-level one.
func parentOf(path string) string { return path[:max(strings.LastIndexByte(path, '/'), 0)] }

// NoteMirror records the tag of the source that a sender mirrors as top. It is empty if that is unknown.
func (e *Queue) NoteMirror(top File, sender, source string) {
	dir := e.inbox.Path(top)
	e.setMirror(mirrorPath(dir, sender), source)
	// A first mirror of a parent would delete these copies too.
	for dir = parentOf(dir); dir != "" && source != ""; dir = parentOf(dir) {
		if _, isKnown := e.records[mirrorPath(dir, sender)]; !isKnown {
			e.setMirror(mirrorPath(dir, sender), source)
		}
	}
}

func (e *Queue) setMirror(path, source string) {
	if _, isKnown := e.records[path]; isKnown || source != "" {
		e.markAbsent(path) // which limits their number
		e.setRecord(Record{Path: path, SHA256: NoContent, Directory: source})
	}
}

// HasOtherMirror reports whether the sender's copies in top are known to come from another source.
func (e *Queue) HasOtherMirror(top File, sender, source string) bool {
	for dir := e.inbox.Path(top); dir != ""; dir = parentOf(dir) {
		if r, isKnown := e.records[mirrorPath(dir, sender)]; isKnown {
			return r.Directory != "" && r.Directory != source
		}
	}
	return false
}
