//go:build !linux

package doctor

// openTap returns nil: capturing works on Linux only.
func openTap(*portListener) interface{ close() } { return nil }
