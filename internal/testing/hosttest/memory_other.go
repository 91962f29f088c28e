//go:build !linux

package hosttest

// memoryDir returns "", because only Linux has a well-known file system in RAM.
func memoryDir() string { return "" }
