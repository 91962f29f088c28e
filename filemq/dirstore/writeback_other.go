//go:build !linux

package dirstore

import "os"

// startWriteback leaves it to the system when the changed pages of a file are written.
func startWriteback(*os.File) {}
