package rollout

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// maxProgressFiles limits the files in each directory. The oldest are removed.
const maxProgressFiles = 256

// progressFile stores the progress of the current files. The zero value stores nothing.
type progressFile struct {
	files      []engine.File
	path       string
	batchPath  string       // stores the unfinished turns for the next version; only for a standing offer with batches
	resumePath string       // see acceptResume; empty without a lock
	hasTurns   bool         // it must be kept, in case these files return
	hasFailed  bool         // a warning has been logged
	lock       *disk.Locked // may be nil
	err        error        // why no further device may start
}

// tag identifies the roll-out of files to some devices, in any order.
func (p *Plan) tag(files []engine.File, devices []string) string {
	return engine.Tag(fmt.Sprintf("%q %q %q", p.Role, files, slices.Sorted(slices.Values(devices))))
}

// progressName returns the name of a roll-out's file. A standing offer keeps it if --expect is edited.
func (p *Plan) progressName(files []engine.File) string {
	if p.Stay {
		return p.tag(files, nil) + ".json"
	}
	return p.tag(files, p.Expect) + "-once.json"
}

// batchName returns the name of the file that all versions of a standing offer share.
func (p *Plan) batchName(files []engine.File) string {
	files = slices.Clone(files)
	for i := range files {
		files[i].SHA256 = ""
	}
	return p.tag(files, p.Expect) + "-batch.json"
}

// Err returns the reason why the roll-out cannot continue safely, or nil.
func (t *Tracker) Err() error {
	t.storing.Lock()
	defer t.storing.Unlock()
	return t.stored.err
}

// setFiles passes the files to the engine, with the stored progress of their roll-out.
func (t *Tracker) setFiles(files []engine.File) {
	t.storing.Lock()
	defer t.storing.Unlock()
	if files != nil && slices.Equal(files, t.stored.files) {
		return
	}
	if t.stored.path != "" && !t.stored.hasTurns {
		_ = disk.OS.Remove(t.stored.path) // it may not exist
	}
	_ = t.stored.lock.Close() // it may be nil, and was not written
	t.stored = progressFile{files: files, hasFailed: t.stored.hasFailed}
	isNew := slices.ContainsFunc(t.publisher.offers(files), func(o *engine.Offer) bool { return o != nil && o.Fresh })
	if dir, err := configDir(t.publisher.Dir); err != nil {
		t.cannotStore(err)
	} else if t.plan.Stay || t.plan.Batch > 0 {
		path := filepath.Join(dir, formats.RolloutsDir, t.plan.progressName(files))
		needsLock := t.plan.Batch > 0 && len(files) > 0
		if needsLock && makeRoom(filepath.Join(dir, formats.RolloutLocks)) == nil { // saveProgress reports an unusable disk
			t.stored.err = t.lockRollOut(filepath.Join(dir, formats.RolloutLocks, t.plan.tag(files, t.plan.Expect)), path)
		}
		if t.stored.err != nil {
			return
		}
		t.stored.path = path
		if t.plan.Stay && t.plan.Batch > 0 && len(files) > 0 {
			t.stored.batchPath = filepath.Join(dir, formats.RolloutsDir, t.plan.batchName(files))
		}
	}
	progress := t.loadProgress(t.stored.path)
	unfinished := t.loadProgress(t.stored.batchPath) // If it is damaged, one batch may be too large.
	t.apply(func() {
		t.engine.Resume(time.Now(), files, progress, isNew)
		t.engine.Inherit(unfinished)
	})
	t.saveProgress(isNew)
	t.describeOffer()
}

// loadProgress returns what is intact in a file. If the file cannot be read, nothing is stored that could
// replace it, and no batch starts. The caller must hold t.storing.
func (t *Tracker) loadProgress(path string) engine.Progress {
	progress, err := readProgress(path)
	switch {
	case errors.Is(err, disk.ErrDamaged):
		t.publisher.ledger.log.Warn("the progress of the roll-out is damaged, so it may need --force", "error", disk.Damaged(path))
		progress.Stopped = t.plan.Batch > 0
	case err != nil && t.plan.Batch > 0:
		t.stored = progressFile{files: t.stored.files, lock: t.stored.lock, err: fmt.Errorf("cannot read the progress of the roll-out: %w", err)}
	case err != nil:
		t.cannotStore(err)
		t.stored.path = ""
	}
	return progress
}

// saveProgress stores the engine's progress. The caller must hold t.storing.
func (t *Tracker) saveProgress(isNew bool) {
	var text, unfinished []byte
	var isStopped bool
	t.apply(func() {
		if p := t.engine.TakeProgress(); p != nil && t.stored.path != "" {
			t.stored.hasTurns = p.Stopped || len(p.Turns) > 0
			isStopped = p.Stopped
			text = Encode(p)
			unfinished = t.unfinished()
		}
	})
	if text != nil && !isNew && !isStopped {
		if old, _ := readProgress(t.stored.path); old.Stopped {
			text = nil // another offer of the same files has stopped, and must stay so
		}
	}
	// Either file can keep a later run from installing on more devices, so both are tried.
	turnsErr := writeProgress(t.stored.path, text)
	batchErr := writeProgress(t.stored.batchPath, unfinished)
	if err := cmp.Or(turnsErr, batchErr); err != nil {
		t.cannotStore(err)
	}
	if t.stored.err == nil {
		t.apply(func() { t.engine.Saved() })
	}
}

// saveTurns appends the turns that have changed to the stored progress, which is cheaper than to replace
// it. It lets the devices that have a new turn download. The caller must hold t.storing.
func (t *Tracker) saveTurns() {
	var text, unfinished []byte
	t.apply(func() {
		if p := t.engine.TakeTurns(); p != nil && t.stored.path != "" {
			t.stored.hasTurns = true
			text = Encode(p)
			unfinished = t.unfinished()
		}
	})
	if text == nil {
		return
	}
	if appendfile.Append(t.stored.path, 0, append(text, '\n')) != nil || writeProgress(t.stored.batchPath, unfinished) != nil {
		t.saveProgress(false) // it creates a missing file, replaces a partial line, or reports the error
		clock.Wake(t.looked)
		return
	}
	if t.stored.err == nil {
		t.apply(func() {
			t.released = append(t.released, t.engine.Saved()...)
			if len(t.released) > 0 {
				clock.Wake(t.advanced)
			}
		})
	}
}

// unfinished returns the content of batchPath, or nil if there is no such file. The caller must hold
// t.storing and t.mu.
func (t *Tracker) unfinished() []byte {
	if t.stored.batchPath == "" {
		return nil
	}
	return Encode(t.engine.Unfinished())
}

// cannotStore ends a standing offer with batches, because each restart would update further devices.
func (t *Tracker) cannotStore(err error) {
	if t.plan.Stay && t.plan.Batch > 0 {
		t.stored.err = fmt.Errorf("cannot store the progress of the roll-out: %w; free some space, or set XDG_CONFIG_HOME", err)
	} else if t.stored.path != "" && !t.stored.hasFailed {
		t.stored.hasFailed = true
		t.publisher.ledger.log.Warn("cannot store the progress of the roll-out, so a restart would forget it", "error", err)
	}
}

// readProgress merges the intact lines of a file. The error is disk.ErrDamaged if the first one is lost. A
// partial line after it was never flushed, so it has released nothing.
func readProgress(path string) (progress engine.Progress, err error) {
	if _, err := os.Lstat(path); err != nil {
		return progress, nil // it is new, or writing will report why the directory is unusable
	}
	text, err := disk.ReadFile(path)
	if err != nil {
		return progress, err
	}
	var isIntact []bool
	for line := range appendfile.Lines(text) {
		isIntact = append(isIntact, json.Unmarshal(line, &progress) == nil)
	}
	if len(isIntact) == 0 || !isIntact[0] {
		return progress, disk.ErrDamaged
	}
	return progress, nil
}

// writeProgress replaces the file, unless text is nil. It creates none for a roll-out without progress.
func writeProgress(path string, text []byte) error {
	if text == nil {
		return nil
	}
	if _, err := os.Stat(path); err != nil {
		if string(text) == "{}" {
			return nil
		}
		if err := makeRoom(filepath.Dir(path)); err != nil {
			return err
		}
	}
	return disk.SaveBytes(path, 0o600, append(text, '\n'))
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
		_ = disk.OS.Remove(filepath.Join(dir, oldest.Name())) // another publisher may have removed it
	}
	return disk.MkdirAll(dir, 0o700)
}
