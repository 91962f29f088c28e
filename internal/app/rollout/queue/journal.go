package queue

import "github.com/zyremesh/go-zyre/internal/app/rollout/status"

// baselinePath is the path of the entry that marks the end of the baseline. No file has that path.
const baselinePath = "."

// A Stage tells a restarted receiver what to do with a file.
type Stage string

// The stages, as they appear in the journal.
const (
	Due       Stage = "due"  // run the command
	Succeeded Stage = "ok"   // never run it again for this version
	Held      Stage = "held" // run it only when the file is published again
)

// Entry is a line of the journal. The last entry of a path wins.
type Entry struct {
	Path   string `json:"file"`
	Stage  Stage  `json:"state,omitempty"` // empty if the file was deleted
	SHA256 string `json:"sha256,omitempty"`
	// Starts counts the attempts since the command last ran to completion.
	Starts int `json:"starts,omitempty"`
}

// Key returns the path, which identifies the entries that replace each other.
func (e Entry) Key() string { return e.Path }

// IsTombstone reports whether the entry only deletes earlier ones.
func (e Entry) IsTombstone() bool { return e.Stage == "" }

// Delivery is a file that the inbox received before the receiver started.
type Delivery struct {
	File   status.File
	Sender Sender
}

// Baseline returns the entries that the driver must add to the journal before it calls Restore.
//
// The first time an inbox is used with a command, the files that it already contains are held.
// Otherwise the command would install everything that the inbox has ever received. A marker comes
// last, so that a baseline that was cut short by a crash is written again.
func (e *Engine) Baseline(inbox []Delivery, journal []Entry) (missing []Entry) {
	for _, entry := range journal {
		if entry.Path == baselinePath {
			return nil
		}
	}
	for _, d := range inbox {
		missing = append(missing, Entry{Path: e.inbox.Path(d.File), Stage: Held, SHA256: d.File.SHA256})
	}
	return append(missing, Entry{Path: baselinePath, Stage: Held})
}

// Restore rebuilds the jobs after a restart, and queues those whose command had not finished.
func (e *Engine) Restore(inbox []Delivery, journal []Entry) {
	stored := map[string]Entry{}
	for _, entry := range journal {
		stored[entry.Path] = entry
	}
	for _, d := range inbox {
		j := e.newJob(d.File, d.Sender)
		entry := stored[j.path]
		if entry.SHA256 != d.File.SHA256 {
			entry = Entry{Stage: Due} // the receiver stopped between the delivery and its entry
		}
		j.starts = entry.Starts
		e.jobs[j.path] = j
		switch entry.Stage {
		case Succeeded:
			j.result.State = status.OK
		case Due:
			e.enqueue(j)
		}
	}
	for _, entry := range journal {
		if e.jobs[entry.Path] == nil && entry.Path != baselinePath {
			e.forget(entry.Path)
		}
	}
}
