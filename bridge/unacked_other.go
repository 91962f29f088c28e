//go:build !linux && !darwin && !windows

package bridge

// limitUnacked does nothing on this system.
func limitUnacked(uintptr) {}
