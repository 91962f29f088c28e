//go:build !linux

package filestore

import "os"

// startWriteback does nothing: the operating system decides when to write dirty pages.
func startWriteback(*os.File) {}
