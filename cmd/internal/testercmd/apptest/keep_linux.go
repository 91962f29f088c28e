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
	"strings"
)

// A hiddenDir is a host's real directory, which a disk covers during the test. Outside the sandbox it stays
// visible, and could be replaced with a link, so it is changed only through its descriptor.
type hiddenDir struct {
	root    *os.Root
	initial []fs.DirEntry // what was copied to the disk; later additions from outside are left alone
}

// openHidden must be called before dir is covered.
func openHidden(dir string) (*hiddenDir, error) {
	if err := checkNoMounts(dir); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	initial, err := fs.ReadDir(root.FS(), ".")
	return &hiddenDir{root: root, initial: initial}, err
}

// checkNoMounts returns an error if something is mounted below dir, because replace would empty it.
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
			hostErr = h.disk.hidden.replace(ctx, h.disk.mountPoint)
		}
		if hostErr != nil && err == nil {
			err = fmt.Errorf("the new files of %s could not be kept: %w", h.name, hostErr)
		}
	}
	return err
}

// replace replaces the initial files with those in the directory from. It removes nothing until the copy
// is complete.
func (d *hiddenDir) replace(ctx context.Context, from string) error {
	staging := "from-disk-" + rand.Text()
	if err := d.root.Mkdir(staging, 0o700); err != nil {
		return err
	}
	copied, err := d.copyInto(ctx, staging, from)
	if err != nil {
		return errors.Join(err, d.root.RemoveAll(staging))
	}
	for _, entry := range d.initial {
		err = errors.Join(err, d.root.RemoveAll(entry.Name()))
	}
	for _, name := range copied {
		err = errors.Join(err, d.root.Rename(filepath.Join(staging, name), name))
	}
	if err != nil {
		return fmt.Errorf("%w; the rest is in its directory %s", err, staging)
	}
	return d.root.Remove(staging)
}

// copyInto copies the contents of from into a subdirectory, and returns their names.
func (d *hiddenDir) copyInto(ctx context.Context, subdirectory, from string) ([]string, error) {
	to, err := d.root.Open(subdirectory)
	if err != nil {
		return nil, err
	}
	defer to.Close()
	cmd := exec.CommandContext(ctx, "cp", "-a", "--", from+"/.", "/proc/self/fd/3/")
	cmd.ExtraFiles = []*os.File{to}
	if err := runTool(cmd); err != nil {
		return nil, err
	}
	return to.Readdirnames(0)
}
