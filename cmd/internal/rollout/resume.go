package rollout

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// A standing offer that has stopped keeps running, usually as a service, and so keeps the lock of its roll-out. The
// same command with --force therefore asks it to resume, by creating a file next to that lock. The offer accepts
// by removing the file.

const (
	resumeSuffix = ".resume"
	// resumeTimeout is how long the running offer gets to accept. It looks for the file every second.
	resumeTimeout = 30 * time.Second
	resumePoll    = 100 * time.Millisecond
)

var (
	// ErrResume means that the caller must start the standing offer again, with Publishing.Resumes.
	ErrResume = errors.New("another zyre publish has asked this offer to resume")
	// ErrHandedOver means that a running offer has agreed to resume the roll-out, so that the caller has nothing to do.
	ErrHandedOver = errors.New("the running offer resumes the roll-out")

	errRollingOut = errors.New("another zyre publish is rolling out these files to these devices: let it finish, or stop it first")
	errStopped    = errors.New("a running offer of these files to these devices has stopped after too many failures: to resume it, add --force")
)

// lockRollOut takes the lock at path, and returns an error if another process has it. The caller must hold t.storing.
func (t *Tracker) lockRollOut(path, progressPath string) (err error) {
	t.stored.lock, err = disk.LockBeside(path)
	if !errors.Is(err, disk.ErrInUse) { // saveProgress reports an unusable disk
		t.stored.resumePath = path + resumeSuffix
		_ = disk.OS.Remove(t.stored.resumePath) // a request to an earlier process must not undo a later stop
		return nil
	}
	progress, err := readProgress(progressPath)
	isStopped := progress.Stopped || errors.Is(err, disk.ErrDamaged)
	switch {
	case !t.plan.Stay || !isStopped:
		return errRollingOut
	case !t.publisher.Force:
		return errStopped
	}
	return t.askToResume(path + resumeSuffix)
}

// askToResume returns ErrHandedOver once the running offer has accepted the request.
func (t *Tracker) askToResume(path string) error {
	if err := disk.SaveBytes(path, 0o600, nil); err != nil {
		return fmt.Errorf("cannot ask the running offer to resume: %w", err)
	}
	for range resumeTimeout / resumePoll {
		if _, err := os.Lstat(path); err != nil || clock.Sleep(t.ctx, resumePoll) != nil {
			break
		}
	}
	if errors.Is(disk.OS.Remove(path), os.ErrNotExist) {
		return ErrHandedOver
	}
	return errRollingOut
}

// acceptResume ends a stopped offer with ErrResume if another process has asked for that. The caller must hold t.storing.
func (t *Tracker) acceptResume() {
	if _, isStopped := t.Batch(); isStopped && t.plan.Stay && t.stored.resumePath != "" && disk.OS.Remove(t.stored.resumePath) == nil {
		t.stored.err = ErrResume
	}
}
