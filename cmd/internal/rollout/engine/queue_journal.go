package engine

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// BaselinePath is the path of the entry that marks the end of the baseline. No file has that path.
const BaselinePath = "."

// A Stage determines what a restarted receiver does with a file.
type Stage string

// The stages, as they appear in the journal.
const (
	Due       Stage = "due"  // run the command
	Succeeded Stage = "ok"   // never run it again for this version
	Held      Stage = "held" // run it only when the file is published again
)

// JournalEntry is a line of the journal. The last entry of a path wins.
type JournalEntry struct {
	Path   string `json:"file"`
	Stage  Stage  `json:"state,omitempty"` // empty if the file was deleted
	SHA256 string `json:"sha256,omitempty"`
	// Starts counts the attempts since the command last ran to completion.
	Starts int `json:"starts,omitempty"`

	// A stored entry may lack all the remaining fields.

	// Result is set for a held job whose result is known: Failed, or Refused if the command could not start.
	Result      State  `json:"result,omitempty"`
	Exit        int    `json:"exit,omitempty"`
	Reason      string `json:"reason,omitempty"`
	Time        int64  `json:"time,omitempty"`        // when the result last changed, in Unix seconds
	Publication Stamp  `json:"publication,omitempty"` // the publication that the result belongs to
	Owners      string `json:"owners,omitempty"`      // hashes of its publisher's processes and runs
	// The publisher, whose permissions are checked again before the command runs.
	PeerID  string `json:"peer,omitempty"`
	PeerKey string `json:"key,omitempty"`
	// Installed is the digest of the last version whose command succeeded, unless Stage is Succeeded.
	Installed string `json:"installed,omitempty"`
}

// lastInstalled returns the digest of the last version whose command succeeded, or "".
func (e JournalEntry) lastInstalled() string {
	if e.Stage == Succeeded {
		return e.SHA256
	}
	return e.Installed
}

// Key returns the path, which identifies the entries that replace each other.
func (e JournalEntry) Key() string { return e.Path }

// IsTombstone reports whether the entry only deletes earlier ones.
func (e JournalEntry) IsTombstone() bool { return e.Stage == "" }

// IsSeal reports whether the entry is the marker of the baseline, which a damaged journal loses.
func (e JournalEntry) IsSeal() bool { return e.Path == BaselinePath }

// Delivery is a file that the inbox received before the receiver started.
type Delivery struct {
	File   File
	Sender Sender
}

// Baseline returns the entries that the driver must add to the journal before it calls Restore.
//
// The first time an inbox is used with a command, the files that it already contains are held.
// Otherwise the command would install everything that the inbox has ever received. A marker comes
// last, so that a baseline that was cut short by a crash is written again. The same applies to the
// files that a lost or damaged journal does not mention, because their command may have failed.
func (e *Queue) Baseline(inbox []Delivery, journal []JournalEntry, isDamaged bool) (missing []JournalEntry) {
	stored := byPath(journal)
	if _, hasBaseline := stored[BaselinePath]; hasBaseline && !isDamaged {
		return nil
	}
	for _, d := range inbox {
		if j := e.newJob(d.File, d.Sender); stored[j.path].SHA256 != d.File.SHA256 {
			missing = append(missing, JournalEntry{Path: j.path, Stage: Held, SHA256: d.File.SHA256, Publication: j.publication})
		}
	}
	return append(missing, JournalEntry{Path: BaselinePath, Stage: Held})
}

func byPath(journal []JournalEntry) map[string]JournalEntry {
	stored := map[string]JournalEntry{}
	for _, entry := range journal {
		stored[entry.Path] = entry
	}
	return stored
}

// Restore rebuilds the jobs after a restart, and queues those whose command had not finished.
func (e *Queue) Restore(inbox []Delivery, journal []JournalEntry) {
	stored := byPath(journal)
	for _, d := range inbox {
		j := e.newJob(d.File, d.Sender)
		e.jobs[j.path] = j
		entry := stored[j.path]
		j.installed = entry.lastInstalled()
		if entry.SHA256 != d.File.SHA256 {
			// The receiver stopped between the delivery and its entry.
			entry = JournalEntry{Stage: Due, Publication: j.publication, Owners: e.recordOf(d.File).Process + "/"}
		}
		j.restore(&entry)
		if entry.Stage == Due {
			e.enqueue(j)
		}
	}
	for _, entry := range journal {
		if e.jobs[entry.Path] == nil && entry.Path != BaselinePath {
			e.keepResult(entry)
		}
	}
	e.relock()
}

func (j *Job) restore(entry *JournalEntry) {
	j.starts = entry.Starts
	j.time = entry.Time
	j.publication = entry.Publication
	j.owners = owners(entry.Owners)
	j.Sender.ID, _ = zre.ParseID(entry.PeerID) // zero if the entry has none
	j.IsRestored = true
	if key, err := curve.ParseKey(entry.PeerKey); err == nil {
		j.Sender.Key = key
	}
	switch {
	case entry.Stage == Succeeded:
		j.result.State = OK
	case entry.Result == Failed, entry.Result == Refused:
		j.result = Result{State: entry.Result, Exit: entry.Exit, Reason: entry.Reason}
	}
}

// entry returns the state of a job as the journal stores it.
func (j *Job) entry() JournalEntry {
	entry := JournalEntry{
		Path: j.path, Stage: Held, SHA256: j.File.SHA256, Starts: j.starts,
		Time: j.time, Publication: j.publication, Owners: string(j.owners), Installed: j.installed,
	}
	switch j.result.State {
	case Waiting:
		entry.Stage = Due
		if !j.Sender.ID.IsZero() {
			entry.PeerID = j.Sender.ID.String()
		}
		if !j.Sender.Key.IsZero() {
			entry.PeerKey = j.Sender.Key.String()
		}
	case OK:
		entry.Stage = Succeeded
		entry.Installed = ""
	case Failed, Refused:
		entry.Result = j.result.State
		entry.Exit = j.result.Exit
		entry.Reason = j.result.Reason
	}
	return entry
}
