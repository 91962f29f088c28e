// Package talk implements the chat protocol and its storage: people, rooms with replicated history,
// store-and-forward whispers, and attachments. It has no user interface, and uses the mesh only through
// the library's public packages.
//
// A Chat owns one node. Each person who uses it has a Seat: the host at the terminal, and any guests in
// their browsers. A seat sees the rooms of the chat and its own whispers.
//
// # Parts
//
// A Chat coordinates four parts, each of which owns its state in a package that cannot import this one:
//
//   - history: the rooms, the archive, deletions and their files.
//   - outbox: undelivered whispers, their order, and the letter box.
//   - people: peers, contacts, and how their names are shown.
//   - attachments: the stored files, their space and their erasure.
//   - meshdir: which subdirectory belongs to a mesh. handover.go moves the notes there from the previous one, and
//     earlier.go lets the host read the histories that stay behind. left.go protects them if a chat runs there again.
//
// Package model defines the values that they share, and package retention decides how long everything lives. This
// package has the seats, the events and the protocols.
//
// # Messages
//
// A message takes three forms. A record is what the author wrote; it is immutable, identified by its
// digest, and sent to peers. An entry adds what this chat knows locally, such as whether it was read, and
// is stored in the history file. A Message is one seat's view of an entry.
//
// A room message is sent twice: as a plain ZRE shout for other programs, and as a record to each chat
// (say.go). Chats that were offline catch up by comparing a digest for each day (sync.go). Shouts from
// other programs have no record, so one of the chats creates it (plain.go). Whispers are service calls,
// carried by package letters if the chat has a state directory and needsCall allows it (outbox.go). A private
// conversation sends one whisper to each recipient (party.go). A signed deletion replaces its message
// (deletion.go), whose text is then erased from the disk (save.go).
//
// # Files
//
// A file is first staged (upload.go), and then sent alone or in a batch (batch.go). Receivers download it on
// demand (download.go), or only its thumbnail (preview.go). Small files, and those of kept messages, are downloaded
// automatically (kept_files.go). An inbox lists the files of each online chat (offers.go). A chat
// passes a file on only for a message that is proven (file_proof.go).
//
// # Trust
//
// Everything in a record is a claim. A chat accepts a live record or a whisper only from the node that it
// names as its sender, and takes authenticated names only from the node's key. History that a third chat
// has relayed is marked PassedOn. Callers must escape names and texts before they show them.
//
// # Concurrency
//
// All exported methods are safe for concurrent use. One mutex, Chat.mu, guards the seats and all parts
// except attachments, which has its own locks. It is not held while files are written or peers are called.
//
// The wire and file formats are described in docs/protocols/chat.md.
package talk
