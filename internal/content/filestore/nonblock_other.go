//go:build !unix

package filestore

const nonblock = 0 // this system has no named pipes in directories
