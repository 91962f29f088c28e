// Package mirrors compares zyre track, and zyre publish with zyre receive, to a model of the destination. It has only tests.
//
// Each seed edits, renames, swaps, rotates and deletes files and directories in a small source tree, and changes their kinds and modes.
// Every other seed uses --archive, with links and hidden names, and half of them begin to --exclude a name.
// A user adds files to the destination, and edits, touches and deletes copies. The commands run as processes, and either side may be killed.
// The model checks these rules:
//
//   - Nothing of the user's is deleted, replaced or made more accessible. The exceptions are that track renames it to
//     NAME.changed-N, that receive --overwrite may replace or delete a modified copy, and that a directory is
//     deleted with the last copy in it.
//   - Everything else in the destination is a complete version of what the source had under that name.
//   - No file arrives readable by a group or others that could not read its source.
//   - Without receive --overwrite, another sender cannot replace a copy.
//   - Exit code 0 means that everything has a copy of the right kind and mode, at least as new as the source was at the start.
//   - If nothing of the user's is in the way, the command exits with 0, even after a kill.
//   - Nothing outside the destination is read or changed through a link.
//   - A command that keeps running copies every change and deletion.
//
// On Linux, a second model covers the deletions of --mirror. The mirror of a second sender must be refused, but that sender
// adds files with --archive. Caches are cleared, directories become unreadable, and disks are unmounted. A run may delete only
// its sender's unmodified copies that the source is known to lack, and exit code 0 means that it has deleted them all.
//
// A third model covers publish --mirror --stay and track --mirror while they keep running. A copy may begin as the
// user's and be adopted, a second receiver joins late, and either end is killed and restarted. Each copy must follow
// the source, until a single run has nothing left to change. Nothing that the user has made may be lost, except a modified
// file that --overwrite replaces with a file. What the user has edited or removed is compared only after its source has
// changed, or either end has restarted. A private directory must close or lose its deleted files before it opens.
// Some changes are undone within a second or so, and some disks are slow. The files of a renamed directory must always
// have one of their names. In the end, publish --check must list the model's differences.
//
// The third model also runs in virtual time. The copies must then follow within 15 s, and stay right through an audit.
//
// On Linux, a fourth model renames directories, swaps names and rotates logs between single runs of a mirror. Either end
// is killed and, with root, the disk of the copy is full. Content that both ends have must not be sent again, and must
// not disappear from the copy, unless its name is swapped or taken by another kind of entry. A run must succeed if
// the disk has room for the new content and two more files.
//
// With root and python3-fusepy, the models also run with copies on a disk that lists names in decomposed Unicode, as HFS+ does.
//
// A seed fixes the choices, but not the timing of the processes, so a failure may need -count to appear again.
// The flags -seed and -seeds select the runs, -program tests another build, and -slow simulates a slow disk.
package mirrors
