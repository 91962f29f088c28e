// Package track implements "zyre track", which keeps a copy of a directory up to date. A [Mirror] runs the rounds of
// package mirror without a network, and never discards a copy that the user has modified.
package track
