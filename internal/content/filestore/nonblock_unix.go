//go:build unix

package filestore

import "syscall"

// nonblock keeps the open of a named pipe without a writer from blocking.
const nonblock = syscall.O_NONBLOCK
