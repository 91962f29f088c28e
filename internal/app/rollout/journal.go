package rollout

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk/jsonlog"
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

// Key implements jsonlog.Record.
func (e entry) Key() string { return e.Path }

// IsTombstone implements jsonlog.Record.
func (e entry) IsTombstone() bool { return e.Stage == "" }

// journal stores the entries of an inbox.
type journal struct{ *jsonlog.Log[entry] }

// withDigest gives the begunMark line a digest of zeros on compaction, as every release has done.
func withDigest(e entry) entry {
	e.SHA256 = cmp.Or(e.SHA256, filemq.SHA256{}.String())
	return e
}

// Missing reports whether the inbox has nothing at that path.
func (j journal) Missing(path string) bool {
	_, err := j.Root().Lstat(filepath.FromSlash(path))
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// openJournal opens the journal of an inbox. A new one holds back the files that are there
// already, so that a first command does not install all that the inbox has ever got.
func openJournal(dir string, in hooks.Inbox) (journal, error) {
	log, err := jsonlog.Open(dir, JournalName, withDigest)
	if err != nil {
		return journal{}, err
	}
	j := journal{log}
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

func (j journal) get(path string) entry {
	e, _ := j.Get(path)
	return e
}

func (j journal) put(e entry) error {
	if err := j.Put(e); err != nil {
		return fmt.Errorf("%s: %w", JournalName, err)
	}
	return nil
}
