//go:build (!linux && !darwin && !windows) || (linux && portable)

package bridge

// limitUnacked does nothing on this system.
func limitUnacked(uintptr) {}
