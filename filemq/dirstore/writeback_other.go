//go:build !linux

package dirstore

import "os"

// startWriteback does nothing: the operating system decides when to write dirty pages.
func startWriteback(*os.File) {}
