// Package content publishes files on a mesh, and receives those of other nodes. Every
// node gets what one publishes, also if it joins later.
//
//	// Discard: this program reads no events, and unread ones would stop the node.
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
//	defer node.Shutdown(ctx)
//	c, err := content.Attach(node, content.Options{Inbox: "inbox", Notify: func(ev content.Event) { … }})
//	err = c.Publish("holiday.mp4", "holiday.mp4")
//
// A node that publishes runs a FILEMQ server, and a node that receives connects to the
// server of each peer. Packages filemq and filemq/dirstore document the guarantees. On a
// secure mesh, these connections are as secure as those of the node, and a server has to
// prove the key of its peer.
//
// # Where files go
//
// A file called a/b goes to a/b in the inbox, and one for the group G to @G/a/b. A name
// belongs to the first sender that used it, or to the owner of the inbox if he put a file
// there. Files and retractions of other senders with that name are refused, with an
// Event, until the file is removed from the inbox. On a secure mesh, a sender is a key.
// Otherwise, it is the name of a node. A restart may change that name, so the files of a
// sender that has left then belong to the next sender that publishes one of those names.
// The file .senders in the inbox records the senders, and what they have delivered.
//
// # Rules
//
// With a roster (package roster), a receiver takes a file only from a member that may publish
// its name, which is the name without the group. Such a member may also replace or retract what
// another member has sent. A receiver asks before a file travels and before it gets its name.
// When the rules change, it asks for the refused files again.
//
// # Changed files
//
// A received file whose content was changed in the inbox is never replaced or deleted. The
// receiver gets the event Failed instead, and so does the publisher of a new version. That
// version is tried again, and arrives when the changed file has been renamed or removed.
//
// # Large files
//
// Files of 4 MiB or more arrive in pieces, from all peers that have some (packages
// content/pieces and content/swarm). They continue to arrive when their sender has left.
//
// The first pieces are sent while the publisher reads the file for its SHA-256. A receiver
// gives the file its name when it knows the digest, and the file has it.
//
// # Updates
//
// Of a changed file of 128 KiB or more, a receiver gets only what its old version lacks. With
// security, the same key must have delivered that version. Files are compressed on their way
// while the link is slower than the compressor. Both need this version of the library at both ends.
//
// # How peers find a server
//
// A node announces its server by joining a group whose name contains the endpoint: see
// Prefix. Programs that follow the ZeroMQ Guide use the header X-FILEMQ instead. To be
// found by them too, start the node with that header, and set Options.Listen to its port.
// Content finds their servers by the header.
//
// # Goroutines
//
// A Content has one goroutine that follows the peers; those of its Servers, Clients and
// Stores (packages filemq and filemq/dirstore), with a Client for each peer that
// publishes; two for each server that is about to be announced; one for each client that
// is being closed, and each file that arrives in pieces; and those of a pieces.Host. Close
// ends them.
package content
