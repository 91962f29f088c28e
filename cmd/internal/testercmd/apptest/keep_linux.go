package apptest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// A hiddenDir is a host's real directory, which a disk covers during the test. Outside the sandbox it stays
// visible, and could be replaced with a link, so it is changed only through its descriptor.
type hiddenDir struct {
	root    *os.Root
	initial map[string]fs.FileInfo // what was copied to the disk, by relative path
	edited  []string               // what merge found to be changed from outside
}

// openHidden must be called before dir is covered.
func openHidden(dir string) (*hiddenDir, error) {
	if err := checkNoMounts(dir); err != nil {
		return nil, err
	}
	root, err := disk.OS.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	d := &hiddenDir{root: root, initial: map[string]fs.FileInfo{}}
	return d, d.walk(".", "", func(path string, info fs.FileInfo) error {
		d.initial[path] = info
		return nil
	})
}

// checkNoMounts returns an error if something is mounted below dir, because merge would empty it.
func checkNoMounts(dir string) error {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return err
	}
	table, err := os.ReadFile("/proc/self/mounts")
	if err != nil {
		return err
	}
	escaped := strings.NewReplacer(" ", `\040`, "\t", `\011`, "\n", `\012`, `\`, `\134`).Replace(dir)
	for line := range strings.Lines(string(table)) {
		if fields := strings.Split(line, " "); len(fields) > 1 && strings.HasPrefix(fields[1], escaped+"/") {
			return fmt.Errorf("%s contains a mount point: unmount it, or use another --dir", dir)
		}
	}
	return nil
}

// keepFiles copies the files of all disks to the hosts' real directories.
func (l *lab) keepFiles(ctx context.Context) (err error) {
	l.emit(Event{Type: Note, Text: "copying the hosts' files from their disk images"})
	for _, h := range l.hosts {
		hostErr := errors.New("its disk image is not mounted")
		if !h.disk.isCut {
			var note string
			if note, hostErr = h.disk.hidden.merge(ctx, h.disk.mountPoint); note != "" {
				l.emit(Event{Type: Note, Source: h.name, Text: usertext.Line(note)})
			}
		}
		if hostErr != nil && err == nil {
			err = fmt.Errorf("the new files of %s could not be kept: %w", h.name, hostErr)
		}
	}
	return err
}

// editedFiles returns the paths below l.Dir that keepFiles found to be changed from outside.
func (l *lab) editedFiles() (paths []string) {
	for _, h := range l.hosts {
		for _, name := range h.disk.hidden.edited {
			paths = append(paths, filepath.Join(h.name, name))
		}
	}
	return paths
}

// merge replaces the initial files with those in the directory from, but keeps all changes that were made
// from outside, and returns a note about those. It removes nothing until the copy is complete.
func (d *hiddenDir) merge(ctx context.Context, from string) (note string, err error) {
	staging := "from-disk-" + rand.Text()
	if err := d.root.Mkdir(staging, 0o700); err != nil {
		return "", err
	}
	if err := d.copyInto(ctx, staging, from); err != nil {
		return "", errors.Join(err, d.root.RemoveAll(staging))
	}
	d.edited, err = d.removeOutdated(staging)
	if err == nil {
		err = d.moveOut(staging, ".")
	}
	if err != nil {
		return "", fmt.Errorf("%w; the rest is in its directory %s", err, staging)
	}
	if len(d.edited) > 0 {
		note = "kept changes from outside, which the program did not see: " + listPaths(d.edited)
	}
	if _, err := d.root.Lstat(staging); err == nil {
		note += "; the program's conflicting files are in " + staging
	}
	return strings.TrimPrefix(note, "; "), nil
}

// removeOutdated removes each initial file from the side on which it has not changed. It returns the
// paths that were changed from outside.
func (d *hiddenDir) removeOutdated(staging string) (edited []string, err error) {
	err = d.walk(staging, "", func(path string, copied fs.FileInfo) error {
		name := strings.TrimPrefix(path, staging+"/")
		now, err := d.root.Lstat(name)
		if d.isInitial(name, now) || !isSameVersion(d.initial[name], copied) {
			return nil
		}
		if err != nil && !copied.IsDir() {
			edited = append(edited, name)
		}
		return d.removeUnlessFull(path)
	})
	if err != nil {
		return nil, err
	}
	err = d.walk(".", staging, func(name string, now fs.FileInfo) error {
		if d.isInitial(name, now) {
			return d.removeUnlessFull(name)
		}
		if !now.IsDir() {
			edited = append(edited, name)
		}
		return nil
	})
	slices.Sort(edited)
	return edited, err
}

// isInitial reports whether the file at a path is still the one that was copied to the disk.
func (d *hiddenDir) isInitial(name string, now fs.FileInfo) bool {
	return isSameVersion(d.initial[name], now) && os.SameFile(d.initial[name], now)
}

// isSameVersion reports whether two files exist and appear identical. It ignores the entries of directories.
func isSameVersion(a, b fs.FileInfo) bool {
	if a == nil || b == nil || a.Mode() != b.Mode() {
		return false
	}
	return a.IsDir() || (a.Size() == b.Size() && a.ModTime().Equal(b.ModTime()))
}

// moveOut moves the entries of a directory below staging to the same path below the root. Those whose
// place is taken remain.
func (d *hiddenDir) moveOut(staging, dir string) error {
	entries, err := d.readDir(filepath.Join(staging, dir))
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name := filepath.Join(dir, entry.Name())
		existing, err := d.root.Lstat(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			err = d.root.Rename(filepath.Join(staging, name), name)
		case err == nil && existing.IsDir() && entry.IsDir():
			err = d.moveOut(staging, name)
		}
		if err != nil {
			return err
		}
	}
	return d.removeUnlessFull(filepath.Join(staging, dir))
}

// removeUnlessFull removes a file or an empty directory.
func (d *hiddenDir) removeUnlessFull(path string) error {
	if err := d.root.Remove(path); !errors.Is(err, syscall.ENOTEMPTY) {
		return err
	}
	return nil
}

// walk visits everything below dir except for the path skip, and a directory after its entries. It does
// not follow links.
func (d *hiddenDir) walk(dir, skip string, visit func(path string, info fs.FileInfo) error) error {
	entries, err := d.readDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		info, err := d.root.Lstat(path)
		if path == skip || errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && info.IsDir() {
			err = d.walk(path, skip, visit)
		}
		if err == nil {
			err = visit(path, info)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readDir lists a directory. Unlike io/fs, it accepts names that are not UTF-8.
func (d *hiddenDir) readDir(path string) ([]fs.DirEntry, error) {
	dir, err := d.root.Open(path)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return dir.ReadDir(0)
}

// copyInto copies the contents of from into a subdirectory.
func (d *hiddenDir) copyInto(ctx context.Context, subdirectory, from string) error {
	to, err := d.root.Open(subdirectory)
	if err != nil {
		return err
	}
	defer to.Close()
	cmd := exec.CommandContext(ctx, "cp", "-a", "--", from+"/.", "/proc/self/fd/3/")
	cmd.ExtraFiles = []*os.File{to}
	if err := runTool(cmd); err != nil {
		first, _, _ := strings.Cut(err.Error(), "\n") // On a full disk, cp repeats the error for each file.
		return errors.New(strings.ReplaceAll(first, "/proc/self/fd/3/./", ""))
	}
	return nil
}
