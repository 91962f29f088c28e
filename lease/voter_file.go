package lease

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/google/uuid"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
)

// maxFileSize limits how much of a voter's file is read. A valid line has at most 71 bytes.
const maxFileSize = 4096

// The reasons why a voter file is damaged.
var (
	errEmpty = errors.New("it is empty")
	errLine  = errors.New("expected a line with two numbers and an ID")
)

// A voterFile is the locked file of a voter. Its methods save and noteRecord may run concurrently.
type voterFile struct {
	path string
	turn chan struct{} // is full while one of them uses the file, and the fields below
	lock *disk.Locked
	last voterState // what was last read or written
}

// A voterState is the content of a voter's file.
type voterState struct {
	engine.Kept
	// hasRecord means that the lease has a record. Operators copy the file to new voters, and to those that have lost
	// their disks, which then know that they lack a copy. It is stored as braces around the ID. A further word would
	// keep the voter from starting after its device has fallen back to earlier firmware.
	hasRecord bool
}

// openVoterFile locks and reads a file. It creates a missing one.
func openVoterFile(path string) (*voterFile, error) {
	path, err := disk.PrepareStore(path)
	if err != nil {
		return nil, err
	}
	f := &voterFile{path: path, turn: make(chan struct{}, 1)}
	// Reject a file of another format before creating a lock file next to it.
	if _, err := f.read(); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := f.takeLock(); err != nil {
		return nil, err
	}
	f.last, err = f.read()
	if errors.Is(err, fs.ErrNotExist) {
		err = f.write(voterState{})
	}
	if err != nil {
		return nil, errors.Join(err, f.close())
	}
	return f, nil
}

// takeLock acquires the lock, unless f already holds it and the lock file is still in place.
func (f *voterFile) takeLock() error {
	if f.lock != nil {
		info, err := f.lock.Stat()
		if err == nil && !disk.StoreMoved(f.lock.Name(), info) {
			return nil
		}
	}
	lock, err := disk.LockBeside(f.path)
	if errors.Is(err, disk.ErrInUse) {
		return fmt.Errorf("%w: only one instance of a voter may run at a time", err)
	}
	if err != nil {
		return err
	}
	_ = f.lock.Close() // it is nil at first, and nothing was written to it
	f.lock = lock
	return nil
}

func (f *voterFile) read() (voterState, error) {
	if _, err := disk.PrepareStore(f.path); err != nil {
		return voterState{}, err // opening a named pipe would block
	}
	data, err := textfile.Bytes(f.path, maxFileSize, textfile.Anyone)
	if errors.Is(err, textfile.ErrSize) {
		return voterState{}, f.damaged(errLine)
	}
	if err != nil {
		return voterState{}, err
	}
	text, decodeErr := textfile.DecodeStored(data) // users copy the file between voters; text is "" after an error
	words := strings.Fields(text)
	state, err := engine.ParseState(text + " 0")
	switch {
	case len(data) == 0:
		return voterState{}, f.damaged(errEmpty)
	case errors.Is(decodeErr, textfile.ErrZeros):
		return voterState{}, f.damaged(errors.New("it contains zeros, which can happen after a power cut"))
	case err != nil, len(words) != 3:
		return voterState{}, f.damaged(errLine)
	}
	return voterState{state.Kept, strings.HasPrefix(words[2], "{")}, nil
}

func (f *voterFile) damaged(cause error) error {
	return fmt.Errorf("%s is damaged, or is not a voter state file: %w. To repair it, stop all voters and candidates, "+
		"and replace it with a copy of whichever other voter's state file starts with the highest number", f.path, cause)
}

func (f *voterFile) write(state voterState) error {
	holder := state.Holder.String()
	if state.hasRecord {
		holder = "{" + strings.ToUpper(uuid.UUID(state.Holder).String()) + "}"
	}
	err := disk.SaveBytes(f.path, 0o600, fmt.Appendf(nil, "%d %d %s\n", state.Highest, state.Epoch, holder))
	if err == nil {
		f.last = state
	}
	return err
}

// save writes kept to the file. It reports whether it restored a file that a user had moved or changed.
func (f *voterFile) save(kept engine.Kept) (restored bool, err error) {
	f.turn <- struct{}{}
	defer func() { <-f.turn }()
	return f.update(voterState{kept, f.last.hasRecord})
}

// noteRecord makes the file say that the lease has a record.
func (f *voterFile) noteRecord() error {
	f.turn <- struct{}{}
	defer func() { <-f.turn }()
	_, err := f.update(voterState{f.last.Kept, true})
	return err
}

// update makes the file contain state. It does not overwrite a file of another format.
func (f *voterFile) update(state voterState) (restored bool, err error) {
	if err := f.takeLock(); err != nil {
		return false, err
	}
	found, err := f.read()
	gone := errors.Is(err, fs.ErrNotExist) || errors.Is(err, errEmpty)
	if err != nil && !gone {
		return false, err
	}
	changed := gone || found != f.last
	if !changed && found == state {
		return false, nil
	}
	if err := f.write(state); err != nil {
		return false, err
	}
	return changed, nil
}

func (f *voterFile) close() error { return f.lock.Close() }
