// Package tree makes an exact copy of a source directory on another host, and transfers only the files
// that differ.
//
// The sender takes a [Snapshot] and sends its packed manifest. The receiver validates that with
// [Unpack]. [Manifest.Restore] then brings a local directory as close to the manifest as it can, and
// returns the files that are still [Wanted]. [Snapshot.Send] and [Manifest.Receive] transfer those.
// Finally, [Manifest.ApplyOrder] gives the files the same order of modification as the sender's.
//
// A manifest is untrusted input. Unpack rejects paths and links that could escape the tree, and all
// writes go through an [os.Root].
//
// # Patterns
//
// [Patterns] matches the patterns of --include and --return against the paths of a tree.
//
// Patterns and paths are slash-separated and relative to the root of the tree. "**" matches any number
// of directories, and a pattern that matches a directory also matches everything in it. Unicode
// normalization makes no difference.
//
// # Workspaces
//
// A [Workspace] is the directory in which a worker stores the trees of its callers.
//
// A workspace is an LRU cache of checkouts with a size limit. One run uses a checkout at a time.
// Afterwards the checkout is kept for the next run from the same origin, until it is evicted to
// make space. All state is in files and file locks, so several workers can share a workspace and a
// crash leaves nothing locked:
//
//	zyre-workspace.lock    held while checkouts are chosen, accounted for or evicted
//	zyre-NAME/size         the checkout's disk usage; its modification time is the last use
//	zyre-NAME/size.lock    held by the run that uses the checkout
//	zyre-NAME/tree/DIR/    the caller's files, in a directory with the same name as the original
//	zyre-NAME/kept         what a setup added to them, separated by NUL; absent while that may be incomplete
//	zyre-NAME/.git         hides a repository above the workspace, if there is one
//	zyre-NAME/cache/       files that jobs keep between runs
package tree
