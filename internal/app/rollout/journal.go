package rollout

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// JournalName is the file in an inbox that has the results of its command. The number is the
// version of the format. No peer can send a name that begins with a dot.
const JournalName = ".results-1"

// begunMark is the name of the line that follows those of the files which the inbox had before
// its first command.
const begunMark = "."

// A stage says how far the command is with a file.
type stage string

const (
	due       stage = "due"  // the command has to run, also after a restart
	succeeded stage = "ok"   // the command never runs again for this version
	held      stage = "held" // the command runs when the file is published again
)

// entry is a line of the journal. The last line of a file counts.
type entry struct {
	Path   string `json:"file"`
	Stage  stage  `json:"state,omitempty"` // empty if the file is forgotten
	SHA256 string `json:"sha256,omitempty"`
	Starts int    `json:"starts,omitempty"` // of commands that have not ended by themselves
}

// journal keeps entries in a file of receipts, which survives crashes and stays small.
type journal struct{ *fileguard.Receipts }

func (e entry) receipt() fileguard.Receipt {
	return fileguard.Receipt{Name: e.Path, Sender: string(e.Stage), SHA256: e.SHA256, Before: strconv.Itoa(e.Starts)}
}

func entryOf(r fileguard.Receipt) entry {
	starts, _ := strconv.Atoi(r.Before) // it is empty for an unknown file
	return entry{Path: r.Name, Stage: stage(r.Sender), SHA256: r.SHA256, Starts: starts}
}

// journalFormat is the fileguard.Format of a journal.
type journalFormat struct{}

func (journalFormat) Line(r fileguard.Receipt) any { return entryOf(r) }

func (journalFormat) Parse(line []byte) (fileguard.Receipt, error) {
	var e entry
	err := json.Unmarshal(line, &e)
	return e.receipt(), err
}

// openJournal opens the journal of an inbox. A new one holds back the files that are there
// already, so that a first command does not install all that the inbox has ever got.
func openJournal(dir string, in hooks.Inbox) (journal, error) {
	receipts, err := fileguard.Open(dir, JournalName, journalFormat{}, nil)
	if err != nil {
		return journal{}, err
	}
	j := journal{receipts}
	if j.get(begunMark).Stage != "" {
		return j, nil
	}
	var entries []entry
	for _, r := range in.Receipts() {
		entries = append(entries, entry{Path: in.Path(r.File), Stage: held, SHA256: r.SHA256})
	}
	for _, e := range append(entries, entry{Path: begunMark, Stage: held}) {
		if err := j.put(e); err != nil {
			return journal{}, errors.Join(err, j.Close())
		}
	}
	return j, nil
}

func (j journal) get(path string) entry { return entryOf(j.Get(path)) }

func (j journal) put(e entry) error {
	if err := j.Put(e.receipt()); err != nil {
		return fmt.Errorf("%s: %w", JournalName, errors.Unwrap(err))
	}
	return nil
}
