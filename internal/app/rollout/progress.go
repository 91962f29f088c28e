package rollout

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/rollout/order"
	"github.com/zyremesh/go-zyre/internal/app/rollout/status"
	"github.com/zyremesh/go-zyre/internal/app/rollout/tally"
	"github.com/zyremesh/go-zyre/internal/disk/durable"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
)

const (
	// progressDir is next to the ledger, and contains a tally.Progress for each roll-out. The number
	// is the version of the format.
	progressDir = "rollouts-1"
	// maxProgressFiles limits the files in progressDir. The oldest are removed.
	maxProgressFiles = 256
)

// progressFile stores the progress of the current files. The zero value stores nothing.
type progressFile struct {
	files     []status.File
	path      string
	hasTurns  bool // it must be kept, in case these files return
	hasFailed bool // a warning has been logged
}

// progressName returns the name of a roll-out's file. A standing offer keeps it if --expect is edited.
func (p *Plan) progressName(files []status.File) string {
	identity := fmt.Sprintf("%q %q", p.Role, files)
	if !p.Stay {
		identity += fmt.Sprintf(" %q", p.Expect)
	}
	return order.Tag(identity) + ".json"
}

// setFiles passes the files to the engine, with the stored progress of their roll-out.
func (t *Tracker) setFiles(files []status.File) {
	t.storing.Lock()
	defer t.storing.Unlock()
	if files != nil && slices.Equal(files, t.stored.files) {
		return
	}
	if t.stored.path != "" && !t.stored.hasTurns {
		_ = os.Remove(t.stored.path) // it may not exist
	}
	t.stored = progressFile{files: files, hasFailed: t.stored.hasFailed}
	isNew := slices.ContainsFunc(t.publisher.offers(files), func(o *order.Offer) bool { return o != nil && o.Fresh })
	var progress tally.Progress
	// The ledger warns if there is no directory.
	if dir, err := configDir(t.publisher.Dir); err == nil && (t.plan.Stay || t.plan.Batch > 0) {
		t.stored.path = filepath.Join(dir, progressDir, t.plan.progressName(files))
		if progress, err = t.stored.read(); err != nil {
			t.publisher.ledger.log.Warn("the progress of the roll-out is damaged, so it may need --force", "file", t.stored.path, "error", err)
			progress = tally.Progress{Stopped: t.plan.Batch > 0}
		}
	}
	t.apply(func() { t.engine.Resume(time.Now(), files, progress, isNew) })
	t.saveProgress(isNew)
}

// saveProgress stores the engine's progress. The caller must hold t.storing.
func (t *Tracker) saveProgress(isNew bool) {
	var text []byte
	var isStopped bool
	t.apply(func() {
		if p := t.engine.TakeProgress(); p != nil && t.stored.path != "" {
			t.stored.hasTurns = p.Stopped || len(p.Turns) > 0
			isStopped = p.Stopped
			text, _ = json.Marshal(p) // cannot fail for this type
		}
	})
	if text != nil && !isNew && !isStopped {
		if old, _ := t.stored.read(); old.Stopped {
			text = nil // another offer of the same files has stopped, and must stay so
		}
	}
	if err := t.stored.write(text); err != nil && !t.stored.hasFailed {
		t.stored.hasFailed = true
		t.publisher.ledger.log.Warn("cannot store the progress of the roll-out, so a restart would continue it even if it has stopped", "error", err)
	}
	t.apply(t.engine.Saved)
}

func (f *progressFile) read() (progress tally.Progress, err error) {
	if _, err := os.Stat(f.path); err != nil {
		return progress, nil // it is new, or write will report why the directory is unusable
	}
	text, err := os.ReadFile(f.path)
	if err == nil {
		err = json.Unmarshal(text, &progress)
	}
	return progress, err
}

// write replaces the file, unless text is nil. It creates none for a roll-out without progress.
func (f *progressFile) write(text []byte) error {
	if text == nil {
		return nil
	}
	if _, err := os.Stat(f.path); err != nil {
		if string(text) == "{}" {
			return nil
		}
		if err := makeRoom(filepath.Dir(f.path)); err != nil {
			return err
		}
	}
	return savefile.Bytes(f.path, 0o600, append(text, '\n'))
}

// makeRoom creates dir, and removes its oldest file if it is full.
func makeRoom(dir string) error {
	entries, _ := os.ReadDir(dir) // it may not exist yet
	var files []fs.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			files = append(files, info)
		}
	}
	if len(files) >= maxProgressFiles {
		oldest := slices.MinFunc(files, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) })
		_ = os.Remove(filepath.Join(dir, oldest.Name())) // another publisher may have removed it
	}
	return durable.MkdirAll(dir, 0o700)
}
