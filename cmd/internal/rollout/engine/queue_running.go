package engine

import "encoding/json"

// trailPath is the path of the record that stores the receiver's own Trail. No file can have that path. The
// trail is in Record.Past, which earlier releases preserve, because a fallback may boot one of them.
const trailPath = ".filemq/running"

// RestoreTrail loads the trail after Restore. It returns the files that the driver must pass to Observe,
// because an earlier release may have installed other versions of them.
func (e *Queue) RestoreTrail(inbox []Delivery) (followed []File) {
	if json.Unmarshal([]byte(e.records[trailPath].Past), &e.trail) != nil {
		e.trail = Trail{} // there may be none
	}
	for _, d := range inbox {
		if _, isFollowed := e.trail.Installs[installName(d.File)]; isFollowed || len(inbox) <= maxFollowed {
			followed = append(followed, d.File)
		}
	}
	return followed
}

// Observe records the running version, which is empty if it is unknown, and reports whether the device has
// fallen back to it. installed lists the files that may have been installed since the last call.
func (e *Queue) Observe(running string, installed []File) (hasFallenBack bool) {
	var items []Item
	for _, f := range installed {
		items = append(items, e.Describe(f))
	}
	e.trail.observe(items, e.hasCommand, running, len(e.started) > 0)
	if e.trail.Running != "" {
		text, _ := json.Marshal(&e.trail) // cannot fail for this type
		e.setRecord(Record{Path: trailPath, SHA256: NoContent, Past: string(text)})
	}
	return e.trail.HasFallenBack() && e.trail.Running == running
}
