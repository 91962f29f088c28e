package apptest

import (
	"context"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

const (
	maxScannedFiles = 10 * maxSnapshotFiles // in a directory that has a writeLog
	maxListedPaths  = 5                     // in a message
)

// configExtensions identifies configuration files.
var configExtensions = []string{".conf", ".cfg", ".ini", ".json", ".toml", ".yaml", ".yml"}

// A stamp identifies a version of a file. It is unaffected by the chown or chmod that often follows a
// run as root.
type stamp struct {
	Size, ModTime int64
	IsExecutable  bool
}

// stamps maps relative paths to the versions of files and links.
type stamps map[string]stamp

// A writeLog records what the runs in a directory have written. Any other change is the user's, such as
// a fix of the program, and a repeat must not revert it.
type writeLog struct {
	Snapshots []string // the latest ones that were taken of the directory
	Written   stamps   // the files that runs have created or changed, as they left them
	Running   bool     // a run has not ended, or was killed
	Before    stamps   // all files at the start of that run

	path       string // the file that stores the log
	wasRunning bool   // Running when the log was opened
	current    stamps // all files when the log was opened
}

// openWriteLog returns the log of dir, and attributes all changes since the start of an unfinished run
// to that run.
func openWriteLog(dir string) (*writeLog, error) {
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	snapshots, err := cacheDir("snapshots")
	if err != nil {
		return nil, err
	}
	log := &writeLog{Written: stamps{}}
	path := filepath.Join(snapshots, fmt.Sprintf("%.8x%s", sha256.Sum256([]byte(absolute)), formats.WriteLogSuffix))
	if file, err := os.Open(path); err == nil {
		defer file.Close()
		if gob.NewDecoder(file).Decode(log) != nil {
			log = &writeLog{Written: stamps{}}
		}
	}
	log.path = path
	log.current, err = scanFiles(dir)
	if err != nil {
		_ = disk.OS.Remove(path) // It would miss what the next run writes.
		return nil, err
	}
	for name, now := range log.current {
		if log.Running && now != log.Before[name] {
			log.Written[name] = now
		}
	}
	maps.DeleteFunc(log.Written, func(name string, _ stamp) bool { return log.current[name] == stamp{} })
	log.wasRunning = log.Running
	log.Running = false
	log.Before = nil
	return log, nil
}

func (w *writeLog) save() error {
	defer prune(filepath.Dir(w.path), "*"+formats.WriteLogSuffix, maxSnapshots)
	return disk.Save(w.path, 0o600, func(file io.Writer) error { return gob.NewEncoder(file).Encode(w) })
}

// beginRun records that a run in dir starts with the files of a snapshot.
func beginRun(dir, snapshot string) error {
	log, err := openWriteLog(dir)
	if err != nil {
		return err
	}
	log.Snapshots = append(log.Snapshots[max(0, len(log.Snapshots)+1-maxSnapshots):], snapshot)
	log.Running = true
	log.Before = log.current
	return log.save()
}

// FinishDir completes PrepareDir. It must follow the tester's last change to c.Dir. The paths in
// edited, from Report.Edited, count as the user's although they changed during the run.
func (c *Config) FinishDir(edited ...string) {
	if c.Dir == "" || c.From != "" {
		return
	}
	if log, err := openWriteLog(c.Dir); err == nil { // Otherwise a repeat warns that it ignores edits.
		for _, name := range edited {
			delete(log.Written, name)
		}
		_ = log.save() // The run then counts as unfinished, and a repeat gives the same warning.
	}
}

// applyEdits copies into c.standIn what the user has added to c.Dir or changed there since the snapshot
// c.From was taken. It does not apply deletions, because users remove the files of old runs.
func (c *Config) applyEdits(ctx context.Context) error {
	if !strings.HasPrefix(filepath.Base(filepath.Dir(c.From)), snapshotPrefix) {
		return nil
	}
	log, err := openWriteLog(c.Dir)
	if err == nil && !slices.Contains(log.Snapshots, c.From) {
		err = errors.New("the original run is no longer in the tester's cache")
	}
	if err == nil && log.wasRunning {
		err = errors.New("a run there has not finished")
	}
	if err != nil {
		c.warning = fmt.Sprintf("this repeat ignores any later edits in %s: %v", c.Dir, err)
		return nil
	}
	original, err := scanFiles(c.standIn)
	if err != nil {
		return err
	}
	edited, ignored := log.edits(original)
	var notes []string
	if len(edited) > 0 {
		notes = append(notes, "this repeat uses your current version of "+listPaths(edited))
	}
	if len(ignored) > 0 {
		notes = append(notes, "this repeat uses the original of what changed during a run: "+listPaths(ignored))
	}
	c.warning = strings.Join(notes, "; ")
	return copyPaths(ctx, c.standIn, c.Dir, edited)
}

// edits returns the files that the user has added or changed since original, and the programs and
// configuration files that changed during a run, which the user may have done too.
func (w *writeLog) edits(original stamps) (edited, ignored []string) {
	for _, name := range slices.Sorted(maps.Keys(w.current)) {
		now := w.current[name]
		old, existed := original[name]
		written, wasWritten := w.Written[name]
		switch {
		case now == old:
		case wasWritten && !existed: // It remains a result, even if a tool that inspected it has changed it.
		case now != written:
			edited = append(edited, name)
		case now.IsExecutable || slices.Contains(slices.Concat(scriptExtensions, configExtensions), filepath.Ext(name)):
			ignored = append(ignored, name)
		}
	}
	return edited, ignored
}

// scanFiles returns the stamps of all files and links below dir.
func scanFiles(dir string) (stamps, error) {
	found := stamps{}
	return found, filepath.WalkDir(dir+"/.", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil //nolint:nilerr // What cannot be read cannot be copied either.
		}
		if len(found) >= maxScannedFiles {
			return fmt.Errorf("%s contains more than %d files", dir, maxScannedFiles)
		}
		name, err := filepath.Rel(dir, path)
		if info, statErr := entry.Info(); statErr == nil {
			found[name] = stamp{info.Size(), info.ModTime().UnixNano(), info.Mode()&0o100 != 0}
		}
		return err
	})
}

// copyPaths copies files with relative paths from one directory to another, and replaces whatever is in
// their way. New directories get the mode and owner of the originals.
func copyPaths(ctx context.Context, to, from string, names []string) error {
	const batchSize = 500 // stays below the limit on a command line
	to, err := filepath.Abs(to)
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := clearPath(to, name); err != nil {
			return err
		}
	}
	for batch := range slices.Chunk(names, batchSize) {
		cmd := exec.CommandContext(ctx, "cp", slices.Concat([]string{"-a", "--parents", "--"}, batch, []string{to})...)
		cmd.Dir = from
		if err := runTool(cmd); err != nil {
			return err
		}
	}
	return nil
}

// clearPath removes a relative path below dir, or the first of its parents that is not a directory. A link
// could lead out of dir.
func clearPath(dir, name string) error {
	first, rest, hasMore := strings.Cut(name, string(filepath.Separator))
	path := filepath.Join(dir, first)
	if info, err := os.Lstat(path); hasMore && err == nil && info.IsDir() {
		return clearPath(path, rest)
	}
	return disk.OS.RemoveAll(path)
}

// listPaths returns the first few paths for a message.
func listPaths(paths []string) string {
	if len(paths) > maxListedPaths {
		return fmt.Sprintf("%s and %d more", Quote(paths[:maxListedPaths]...), len(paths)-maxListedPaths)
	}
	return Quote(paths...)
}
