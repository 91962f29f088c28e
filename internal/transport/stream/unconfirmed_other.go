//go:build !linux || portable

package stream

func kernelQueue(uintptr) int     { return 0 }
func isConnected(uintptr) bool    { return true }
func hasReceivedFIN(uintptr) bool { return false }
