//go:build !linux

package stream

func kernelQueue(uintptr) int { return 0 }
