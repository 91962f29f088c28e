// Package dirstore is part of filemq: it implements filemq.Store for a directory. Files in the
// directory are published, and received files are written to it.
//
// # Published files
//
// A Store publishes the regular files in the directory tree once their size, timestamps and inode
// have been unchanged for Config.Quiet, and did not change during hashing. It ignores symbolic
// links, pipes, devices and, as FILEMQ requires, names that begin with a dot. A link file NAME.ln
// contains a path in its first line, and the file at that path is published as NAME. The path must
// be absolute, and inside one of Config.Links. A program can publish any other file with
// [Store.Link].
//
// The Store uses change notifications (inotify), and also scans the whole
// tree occasionally. If notifications are unavailable, or the tree is too large to watch, it scans
// every Config.Scan. It always does so on macOS and the BSDs, where kqueue would keep every file open,
// and on Windows, where a watch would keep users from renaming directories.
//
// Operating systems update a file's timestamps when a write begins. If a single write takes longer
// than Config.Quiet, the file may be published half written, and is corrected only after the next
// write.
//
// A file is hashed again if its size, mtime, ctime or inode changes. On Windows, only size and
// mtime are compared, so an edit that preserves both is not detected.
//
// On Linux, a write through a memory mapping changes those times only if its page was clean, so the Store starts
// the writeback of a file before hashing it. Where the times can still miss a write, as on tmpfs, it hashes the
// file again now and then, and after each Open.
//
// # Received files
//
// Files are downloaded into the subdirectory .filemq, where they are verified and flushed. They are
// then renamed, and the destination directory is flushed. Concurrent commits and deletions form groups,
// which flush each directory once. Windows cannot flush directories, so a system crash may undo the latest renames.
// The rename replaces an existing file even if it is open; on Windows, this requires version 10 and NTFS.
//
// Only its owner can read a partial file. A complete one gets the permission bits of the file that it
// replaces, or else those that the umask allows. If the sender reports modes, a new file or directory gives
// group and others no permission that its source lacks, and an existing one loses those of a class that
// cannot read the source. Its owner can always read and write a file. It also keeps
// the owner and group of a replaced file where that is permitted. Otherwise, the new group gets no more
// permissions than others have. A new file in a setgid directory gets the group of that directory.
//
// A file whose directory is below a mount point is copied to that file system, flushed, and renamed there.
//
// All access is confined as by os.Root, so no name or link can escape the directory. A Store rejects
// names that the operating system would alter or interpret, names with a segment that begins with a
// dot, names that end in .ln, and names that the file system treats as equal to a different
// existing name. As an exception, if the existing name differs only in case or Unicode normalization,
// and its file was deleted or has the same content, the Store renames that file or directory. A received
// file keeps its sender's spelling, even if the file system lists it in another normalization form.
//
// # Stored data
//
// The subdirectory .filemq contains a journal of digests and deletions. The journal also records
// each file's size and timestamps, so that a Store does not hash unchanged files again, and detects
// files that were deleted while no Store was open. For each partial file, .filemq contains the data
// and a list of the received ranges. A program crash loses at most 1% of such a file, or 64 KiB if
// that is more, and a system crash loses whatever was not flushed. In either case, the complete
// file is verified against its digest.
//
// # Goroutines
//
// A Store runs one goroutine that scans the directory and hashes new files, and one that receives
// change notifications, in addition to fsnotify's own. It runs two more if there are many linked
// files, and one while a large file is being read or written. Close stops all of them. Commit runs a
// few more, which flush files concurrently.
package dirstore
