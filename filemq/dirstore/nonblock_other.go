//go:build !unix

package dirstore

const nonblock = 0 // this system has no named pipes in directories
