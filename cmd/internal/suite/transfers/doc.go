// Package transfers tests what publish, receive, track and filemq have in common: kills at random points,
// signals, unmounted disks, system call filters and the groups of files.
//
// It contains only tests, which need the build tag long.
package transfers
