// Package content provides file transfer on a mesh. A node publishes files, and its peers receive them,
// including peers that join later.
//
//	// Set Discard if the program does not read events: unread ones would stall the node.
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
//	defer node.Shutdown(ctx)
//	c, err := content.Attach(node, content.Options{Inbox: "inbox", Notify: func(ev content.Event) { … }})
//	err = c.Publish("holiday.mp4", "holiday.mp4")
//	err = c.Flush(ctx) // waits until the receivers have stored it
//
// A publishing node runs a FILEMQ server, and a receiving node connects to each peer's server. Packages
// filemq and filemq/dirstore document the guarantees. On a secure mesh, these connections have the same
// security as the node's own, and each server must authenticate with its peer's key.
//
// # File names and ownership
//
// Received files are stored in a directory called the inbox. A file named a/b is stored there as
// a/b, or as @G/a/b if it was published to the group G. Each file name is owned by the first sender
// that delivered it, or by the local user if they created the file. If another sender tries to
// replace or retract the file, the receiver rejects the attempt, and reports an [Event]. The name
// becomes free again when the file is removed from the inbox. A file that already has the published
// content counts as delivered, and keeps its owner. A sender can replace its file with a directory, and
// a directory with a file if everything in it is its own.
//
// On a secure mesh, a sender is identified by its key. With a roster, another member may take over its
// file once that key has left the roster, or if the inbox has Options.Overwrite. Without a roster, only
// the first key can.
//
// Without security, a sender is identified by its node name, which can change when the node restarts.
// In that case, ownership is enforced only while the owner is connected: after the owner has left, the
// next sender to publish the file name becomes its owner. The file .senders in the inbox records the
// senders and what they have delivered.
//
// # Permissions
//
// With a roster (see package roster), a receiver accepts a file only from a member that is allowed to
// publish the file's name. The group prefix (@G/) is ignored in this check. The receiver checks the
// permission before the transfer, and again before it gives the file its final name. When the rules
// change, the receiver requests rejected files again.
//
// If two members publish the same name, a receiver with Options.Overwrite keeps the version of the member
// that most recently connected or changed its file. A rule change stops the transfers that it denies.
//
// Attachments sent between "zyre chat" users need no rule, but "zyre receive" accepts an attachment
// only if its sender has the publish permission.
//
// # Locally modified files
//
// A received file that was modified in the inbox is not replaced or deleted, unless Options.Overwrite is
// set. Instead, the receiver gets a Failed event, and so does the publisher of a new version. That
// version is retried, and arrives once the modified file has been renamed or removed.
//
// The retries use exponential backoff from 2 s to 15 minutes, for as long as the sender is running.
// If the sender deletes or renames a modified file, the copy stays, and is treated as a file that
// the local user created.
//
// # Large files
//
// A file of 4 MiB or more is split into blocks, called pieces. As in BitTorrent, a receiver
// downloads the pieces from all peers that already have some (see packages content/internal/pieces and
// content/internal/swarm). The download continues even if the publisher leaves.
//
// The transfer starts while the publisher is still computing the file's SHA-256. The receiver gives the
// file its final name only after verifying that digest.
//
// # Delta updates and compression
//
// When a file of 128 KiB or more changes, a receiver downloads only the parts that its old version
// lacks. On a secure mesh, the old version is reused only if it came from a sender with the same
// key. Files are compressed in transit as long as the link is slower than the compressor.
//
// A file is sent in full if the receiver's old version was moved or modified.
//
// # Server discovery
//
// A node announces its server by joining a group whose name contains the endpoint: see [Prefix].
// Programs based on the ZeroMQ Guide put the endpoint in the X-FILEMQ header instead, which this
// package also recognizes. To let them find your server, choose a fixed port with Options.Listen,
// and start the node with that header set to the server's endpoint.
//
// # Case-insensitive file systems
//
// On Windows, macOS and exFAT, a.txt and A.txt are the same name. If A.txt arrives after a.txt, the
// receiver treats that as a rename, provided that the sender deleted a.txt or both have the same
// content. Otherwise, A.txt is rejected until you remove a.txt. The same applies to "zyre track"
// and "zyre filemq".
//
// # Other implementations
//
// Third-party implementations connect to the publisher's FILEMQ port (Options.Listen).
//
// A C client receives only files that change after it connects, and none that are published to a
// group. It neither verifies nor acknowledges them.
//
// # Resuming
//
// A transfer resumes even after either side restarts, unless the receiver had to discard the
// partial file to make space for another.
//
// # Goroutines
//
// A Content runs one goroutine that tracks peers, and one for each file being downloaded in pieces.
// It temporarily runs two more while a server starts, and one more while a client closes. It also
// uses packages filemq, filemq/dirstore and content/internal/pieces, which run their own goroutines, with
// one filemq.Client per publishing peer. Close stops all of them.
package content
