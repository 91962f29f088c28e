//go:build !linux || portable

package stream

func kernelQueue(uintptr) (int, bool) { return 0, false }
func isConnected(uintptr) bool        { return true }
func hasReceivedFIN(uintptr) bool     { return false }
