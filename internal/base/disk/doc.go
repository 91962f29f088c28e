// Package disk contains the file system operations that package os lacks: durable and atomic writes,
// locks that let only one program use a file, free space, and the permission bits that are sent with
// files. Its subpackages implement file formats.
//
// It flushes files and directories so that they survive a power cut, and recognizes the zero-filled files
// that a power cut can leave behind.
//
// Flushing a file does not flush its name. After creating, renaming or removing a file, flush its
// directory too. Windows cannot flush directories, so there the functions for them do nothing.
//
// [Save] writes a file at a path that a user chose. It replaces the content, but preserves what the user
// set up: symbolic links, mode, owner, devices and named pipes.
//
// Use [OS] instead of package os to open or create what may be written, so that [Guard] sees every such path.
//
// All stored files share one policy. Only content that was read and found invalid is damage
// ([ErrDamaged]), and only then may a program use [SetAside] or [CopyAside] and start over. After any other
// error, it leaves the file untouched, and reports the result of [Explain] or [Newer].
package disk
