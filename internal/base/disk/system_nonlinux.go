//go:build !linux

package disk

import (
	"errors"
	"io/fs"
	"os"
)

// ChmodIn calls root.Chmod.
func ChmodIn(root *os.Root, name string, mode fs.FileMode) error { return root.Chmod(name, mode) }

// IsInMemory reports whether a directory is known to be on a file system that a reboot erases.
func IsInMemory(string) bool { return false }

// KeepsChangeTime reports whether a file is on a file system that is known to set its change time for every edit.
func KeepsChangeTime(*os.File) bool { return false }

// Preallocate does nothing on this system, and returns true.
func Preallocate(*os.File, int64) bool { return true }

func createUnnamed(string) (*os.File, error) { return nil, errors.ErrUnsupported }

// FlushData calls Flush.
func FlushData(file *os.File) error { return Flush(file) }
