// Package history stores the chat's messages, and decides how long everything lives. It owns the recent history of
// each room, the archive, deletions, the keep setting, and their files.
//
// Chats exchange the last 30 days of a room, which are in a Room (room.go) and in the history file (journal.go).
// Notes, and older messages that the user keeps (keep.go), then move to an archive that only local seats read
// (archive.go). A signed deletion replaces its message, whose text is then erased from the disk (erase.go).
// expiry.go applies the policy of package retention, which decides every lifetime.
//
// A Store is not safe for concurrent use: one lock of its owner guards it with all its rooms and entries. It never
// calls its owner. Methods whose results concern users, attachments or letters return Effects.
package history
