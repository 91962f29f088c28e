// Package publish implements "zyre publish". It collects files, publishes them to the mesh or to
// one peer, and decides when all receivers have them or never will.
//
// # Exit code and summary
//
// The command exits with code 1 if all receivers disconnect while some file has reached none of
// them, and none reconnects within --wait (plus eight network round trips). Unless --stay is set,
// it also fails if it loses the publish permission for every one of its files.
//
// "had it already" in the summary means only that the file was delivered earlier. The receiver may
// have modified it since, which --expect would detect. The summary also counts a receiver twice if
// it restarts.
//
// After a delta update or a resumed transfer, the receiver's DELIVERED line shows how many bytes
// were transferred. That number, progress reports and the JSON field sent_bytes all count bytes
// before compression.
//
// # Directories
//
// Inside a directory, the command follows symbolic links to files, but skips links to directories,
// hidden files, and backup or temporary files such as *~, *.bak, *.tmp and Thumbs.db. To send one
// of these, pass it as an argument, and use --as to give a hidden file a name without the leading
// dot. Special files, broken links and empty directories are skipped too.
//
// # Recipients and keys
//
// "zyre publish --to" stores state in the configuration directory, so that directory must be
// writable. If the member that --to selects runs several receivers, the command prefers the one
// whose node name is the member's name.
//
// On a secure mesh without a roster or --cert, the key is stored as zyre/publish.key in the
// configuration directory. If that file cannot be read or written, the command prints a warning and
// uses a temporary key.
package publish
