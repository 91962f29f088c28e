// Package disk flushes files and directories so that they survive a power cut, and recognizes
// the zero-filled files that a power cut can leave behind.
//
// Flushing a file does not flush its name. After creating, renaming or removing a file, flush its
// directory too. Windows cannot flush directories, so there the functions for them do nothing.
//
// Package savefile writes files at paths that a user chose. It replaces the content, but preserves what
// the user set up: symbolic links, mode, owner, devices and named pipes.
//
// Package filelock makes sure that only one program uses a file.
//
// Package diskfree reports the free space of a disk, and how much of it should stay free.
//
// Package filestamp detects that a file or a directory has changed, without reading it.
//
// Package filemodes formats and parses filemq.Entry.Modes, the permission bits that are sent with a
// file or an empty directory.
package disk
