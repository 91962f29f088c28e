// Package attachments stores the chat's files under their digests. It owns their directory: it stages uploads,
// reserves space before any byte is written, verifies downloads, evicts files when the store is full, and erases
// those of deleted messages. It knows nothing about messages or peers, except what Config.Owners reports.
//
// A Store is safe for concurrent use. Its methods may wait for the disk, so only those that say so may be called
// while holding the lock that Config.Owners takes.
package attachments
