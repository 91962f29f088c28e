package boxfile

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// SQLite locates a database's write-ahead log, NAME-wal, by path. Another database at the same path
// would use that log and destroy the commits in it. To prevent that, the box's owner (the program that
// holds its lock) writes the file's inode number to the lock file, and other programs compare it.

// placeTries is how many times CheckPlace checks before it concludes that the lock is held by an owner
// whose file was moved. A program that is starting, or testing the lock, also holds it briefly.
const placeTries = 10

// CheckPlace returns an error if opening or creating a database at path would damage a box that was
// moved, removed or replaced.
func CheckPlace(path string) error {
	path, err := disk.PrepareStore(path)
	if err == nil {
		_, err = checkPlace(path, guest)
	}
	return err
}

// checkPlace is like CheckPlace, and also returns the file's info, or nil if it does not exist.
func checkPlace(path string, as role) (os.FileInfo, error) {
	for try := 1; ; try++ {
		// A new box creates its database before these two files, so read them first to avoid a race.
		owned, _ := os.ReadFile(path + ".lock") // Without an inode, only a missing file is noticed.
		log, _ := os.Stat(path + "-wal")
		info, err := os.Stat(path)
		missing := errors.Is(err, fs.ErrNotExist)
		if err != nil && !missing {
			return nil, err
		}
		hasOrphanedLog := missing && log != nil
		hasLostInode := false
		if len(owned) > 0 {
			hasLostInode = missing || inode(info) != string(owned)
		}
		isMoved := hasOrphanedLog || hasLostInode
		inUse := isMoved && as == guest && disk.IsLocked(path)
		switch {
		case inUse && try < placeTries:
			time.Sleep(lockBackoff.Max)
		case inUse:
			return nil, errors.New("another program has this box open, but its file was moved, removed or replaced: " +
				"move the file back, or stop that program")
		case missing && log != nil && log.Size() > 0:
			return nil, fmt.Errorf("the file is missing, but %s-wal contains its latest letters: "+
				"move the file back, or remove the -wal file to start a new box", path)
		default:
			return info, nil
		}
	}
}

// noteInode records for other programs which file the owner has open. The empty string means none.
func noteInode(path, inode string) {
	_ = disk.OS.WriteFile(path+".lock", []byte(inode), 0o600) // A box on a full disk must still open.
}

// A connector opens connections to a file, but refuses to while the file is moved.
type connector struct {
	file   *File
	driver driver.Driver
	source string
}

func (c connector) Driver() driver.Driver { return c.driver }

func (c connector) Connect(context.Context) (driver.Conn, error) {
	if disk.StoreMoved(c.file.path, c.file.info) {
		return nil, c.file.errMoved()
	}
	return c.driver.Open(c.source)
}

// pool returns a pool of connections to the file.
func (f *File) pool(source string) (*sql.DB, error) {
	plain, err := sql.Open("sqlite", source) // does not connect yet
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector{f, plain.Driver(), source}), plain.Close()
}

// CheckPath returns an error while the path does not refer to the open file.
func (f *File) CheckPath() error {
	moved := disk.StoreMoved(f.path, f.info)
	if !moved && !f.triedSpare.Load() {
		return nil
	}
	select {
	case f.turn <- struct{}{}:
		defer func() { <-f.turn }()
		return f.checkTurn()
	default:
	}
	if moved {
		return f.errMoved()
	}
	return nil
}

func (f *File) errMoved() error {
	return fmt.Errorf("%s was moved, removed or replaced: move it back, or open the box again", f.path)
}

// A spare is a backup of a box whose file was moved. It is needed because the file may no longer exist:
// a move to another disk copies it without its log, and then deletes it.
type spare struct {
	path string // empty if there is no copy
	err  error
}

// completeMoved checkpoints the latest commits into a moved file, and truncates the log. The owner
// makes a spare copy first. It always returns an error that describes what happened. The caller must
// hold the write connection.
func (f *File) completeMoved() error {
	if f.role == owner && !f.triedSpare.Load() {
		f.triedSpare.Store(true)
		f.spare.path, f.spare.err = f.copyAside()
	}
	moved := f.errMoved()
	if f.spare.path != "" {
		moved = fmt.Errorf("%w; a copy with all its letters was saved as %s", moved, f.spare.path)
	}
	var err error
	// Without a spare, keep the log if a file exists at the path, because that may be a copy that needs
	// it.
	if _, missing := os.Stat(f.path); missing != nil || f.spare.path != "" {
		_, err = f.write.Exec("PRAGMA wal_checkpoint(TRUNCATE)")
	}
	return errors.Join(moved, f.spare.err, err)
}

// copyAside copies the whole box to a new file, and returns its path.
func (f *File) copyAside() (string, error) {
	empty, err := os.CreateTemp(filepath.Dir(f.path), filepath.Base(f.path)+".saved-")
	if err != nil {
		return "", fmt.Errorf("cannot save a copy: %w", err)
	}
	path := empty.Name()
	if err = empty.Close(); err == nil {
		_, err = f.write.Exec("VACUUM INTO ?", path)
	}
	if err == nil {
		err = sqlitefile.Exec(path, "PRAGMA journal_mode = WAL", "synchronous(FULL)", "fullfsync(1)") // also flushes the copy
	}
	if err != nil {
		return "", errors.Join(fmt.Errorf("cannot save a copy: %w", err), disk.OS.Remove(path))
	}
	return path, nil
}

// checkTurn is like CheckPath, for a caller that holds the write connection. It removes the spare once
// the file has been moved back.
func (f *File) checkTurn() error {
	if disk.StoreMoved(f.path, f.info) {
		return f.completeMoved()
	}
	if f.spare.path != "" {
		_ = disk.OS.Remove(f.spare.path) // The user may have moved or removed it.
	}
	f.spare = spare{}
	f.triedSpare.Store(false)
	return nil
}
