package engine

// trailPath is the path of the record that stores the receiver's own Trail. No file can have that path. The
// trail is in Record.Past.
const trailPath = ".filemq/running"

// StoredTrail returns the text that was last passed to StoreTrail, even before a restart.
func (e *Queue) StoredTrail() string { return e.records[trailPath].Past }

// StoreTrail stores an encoded Trail.
func (e *Queue) StoreTrail(text string) {
	e.setRecord(Record{Path: trailPath, SHA256: NoContent, Past: text})
}

// Followed returns the files to pass to Queue.Observe after a restart, because a run that kept no trail may have
// installed other versions of them.
func (t *Trail) Followed(inbox []Delivery) (followed []File) {
	for _, d := range inbox {
		if _, isFollowed := t.Installs[installName(d.File)]; isFollowed || len(inbox) <= maxFollowed {
			followed = append(followed, d.File)
		}
	}
	return followed
}

// Observe adds the running version, which is empty if it is unknown, to t. It returns Trail.Fallback
// for that version. installed lists the files that may have been installed since the last call.
func (e *Queue) Observe(t *Trail, running string, installed []File) (fallback Lag) {
	var items []Item
	for _, f := range installed {
		items = append(items, e.Describe(f))
	}
	before := t.Running
	t.observe(items, e.hasCommand, running, len(e.started) > 0)
	if e.hasCommand && (len(installed) > 0 || !e.hasObserved) {
		t.credit(before, installed, !e.hasObserved)
	}
	e.hasObserved = true
	if t.Running != running {
		return UpToDate
	}
	return t.Fallback()
}
