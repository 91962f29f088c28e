// Package track implements "zyre track", which keeps a copy of a directory up to date. A [Mirror] runs an
// encrypted FILEMQ server and client on loopback, and never discards a copy that the user has modified.
package track
