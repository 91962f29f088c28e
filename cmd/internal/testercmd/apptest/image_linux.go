package apptest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"

	"golang.org/x/sys/unix"
)

const (
	loopControl = "/dev/loop-control"
	// loopAttempts limits the retries when other processes take the free loop device first.
	loopAttempts = 100
	// noLogFlush is EXT4_GOING_FLAGS_NOLOGFLUSH: the shutdown writes neither data nor the journal.
	noLogFlush = 2
)

// shutdownRequest is EXT4_IOC_SHUTDOWN, or _IOR('X', 125, __u32). The bits for direction and size
// depend on the architecture, so they come from another request that reads 32 bits.
const shutdownRequest = unix.TIOCGPTN&^0xffff | 'X'<<8 | 125

// An image is a file that contains an ext4 file system. It has no name, and its loop device is released
// with the last user, so nothing remains when the test is killed.
type image struct {
	file *os.File
	loop *os.File // nil until it is mounted
}

// newImage creates an empty image on the file system of dir.
func newImage(dir string) (*image, error) {
	file, err := os.CreateTemp(dir, "disk-")
	if err != nil {
		return nil, err
	}
	return &image{file: file}, errors.Join(os.Remove(file.Name()), file.Truncate(diskSize))
}

func (m *image) format(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, "mkfs.ext4", "-q", "-b", "4096", "-J", "size=32",
		"-E", "lazy_itable_init=1,lazy_journal_init=1", "/proc/self/fd/3")
	cmd.ExtraFiles = []*os.File{m.file}
	return runTool(cmd)
}

func (m *image) mount(path string) (err error) {
	for range loopAttempts {
		m.loop, err = attachLoop(m.file)
		if !errors.Is(err, unix.EBUSY) {
			break
		}
	}
	if err != nil {
		return fmt.Errorf("creating a loop device: %w", err)
	}
	return os.NewSyscallError("mount "+m.loop.Name(), unix.Mount(m.loop.Name(), path, "ext4", 0, diskOptions))
}

// attachLoop opens a free loop device, and attaches file to it.
func attachLoop(file *os.File) (*os.File, error) {
	control, err := os.OpenFile(loopControl, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer control.Close()
	number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
	if err != nil {
		return nil, err
	}
	loop, err := os.OpenFile(fmt.Sprint("/dev/loop", number), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	config := unix.LoopConfig{Fd: uint32(file.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
	if err := unix.IoctlLoopConfigure(int(loop.Fd()), &config); err != nil {
		return nil, errors.Join(err, loop.Close())
	}
	return loop, nil
}

// shutDown stops all writes of the file system that is mounted at path. That would be disastrous for
// any other file system, so it verifies the very descriptor that it then uses.
func (m *image) shutDown(path string) error {
	root, err := os.Open(path)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := m.checkContains(root); err != nil {
		return fmt.Errorf("refusing to shut down the file system at %s: %w", path, err)
	}
	return os.NewSyscallError("shutting down "+path, unix.IoctlSetPointerInt(int(root.Fd()), shutdownRequest, noLogFlush))
}

// checkContains returns an error unless file is on m's loop device, and m is behind that device.
func (m *image) checkContains(file *os.File) error {
	var target, loop, backing unix.Stat_t
	err := errors.Join(unix.Fstat(int(file.Fd()), &target), unix.Fstat(int(m.loop.Fd()), &loop), unix.Fstat(int(m.file.Fd()), &backing))
	if err != nil {
		return err
	}
	if target.Dev != loop.Rdev {
		return errors.New("it is not on the tester's loop device")
	}
	attached, err := unix.IoctlLoopGetStatus64(int(m.loop.Fd()))
	if err != nil {
		return err
	}
	if attached.Device != uint64(backing.Dev) || attached.Inode != backing.Ino { //nolint:unconvert // Dev has 32 bits on MIPS.
		return errors.New("the loop device does not contain the tester's image")
	}
	return nil
}

// clone returns a sparse copy of m on the file system of dir.
func (m *image) clone(dir string) (*image, error) {
	clone, err := newImage(dir)
	if err != nil {
		return nil, err
	}
	for end := int64(0); ; {
		start, err := m.file.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) {
			return clone, nil
		}
		if err == nil {
			end, err = m.file.Seek(start, unix.SEEK_HOLE)
		}
		if err == nil {
			_, err = io.Copy(io.NewOffsetWriter(clone.file, start), io.NewSectionReader(m.file, start, end-start))
		}
		if err != nil {
			return nil, fmt.Errorf("copying the disk image, which needs as much free space in %s as the host has written: %w", dir, err)
		}
	}
}

func (m *image) close() error { return errors.Join(m.loop.Close(), m.file.Close()) }
