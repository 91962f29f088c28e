// Package dirstore is part of filemq: it makes a folder a filemq.Store. Files in the folder are
// published, and received files are delivered to it.
//
// # Published files
//
// A Store publishes the regular files in the folder and below whose size, times and inode
// have not changed for Config.Quiet, nor while they were read. It ignores names that
// begin with a dot, as FILEMQ requires, and symbolic links, pipes and devices. A link
// file NAME.ln is published as NAME, with the content of the path in its first line. That
// path must be absolute and in one of Config.Links. A program can publish any other file
// with Link.
//
// The system reports changes (inotify, kqueue, ReadDirectoryChangesW), and the whole
// folder is also scanned now and then. If the system does not report changes, or there is
// too much to watch, the folder is scanned every Config.Scan. kqueue holds all watched
// files open, so on macOS and the BSDs, folders with more than about 500 files are only
// scanned.
//
// Systems set the times of a file when a write begins. If a single write takes longer
// than Config.Quiet, half of it may be published, and the rest only after the next write.
//
// A file is read again if its size, mtime, ctime or inode has changed. On Windows, only
// size and mtime are compared: an edit that keeps both goes unnoticed.
//
// # Delivered files
//
// Files arrive in the folder .filemq. There they are verified, flushed and renamed. Then
// their new folder is flushed. Windows can't flush folders, so a crash of the system may
// undo the last renames. A rename also replaces a file that is open; on Windows, that
// needs version 10 and NTFS.
//
// All access goes through an os.Root, so no name or link leads out of the folder. A Store
// refuses names that the system would change or interpret, names with a segment that
// begins with a dot, names that end in .ln, and names that the file system treats as
// equal to another existing name. If that name differs only in case, and was deleted or has
// the same content, the Store renames its file or folder instead.
//
// # Stored data
//
// The folder .filemq has a journal of digests and deletions. The journal also has the
// size and times of each file, so that unchanged files are not read again, and deletions
// are found that happened while no Store was open. For each incomplete file, .filemq has
// its bytes and a list of the ranges that have arrived. A crash of the program loses at
// most a hundredth of such a file or 16 KiB, and a crash of the system what was not
// flushed. The digest decides in the end.
//
// # Goroutines
//
// A Store has one goroutine that scans the folder and reads new files, and one that
// receives the changes that the system reports, beside that of fsnotify. Many files behind
// links need two more, and a large file one while it is read or written. Close ends them.
package dirstore
