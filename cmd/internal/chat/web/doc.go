// Package web lets guests take part in a chat with a browser. It serves the page, and reaches the
// chat only through the seat of the guest who makes the request.
//
// The link of a [Server] has a random token. A browser that opens it gets a cookie with its own
// secret, which later identifies the guest's seat. The page then uses these requests:
//
//	GET  /api/seat        reports whether the browser has a seat, or may ask for one
//	POST /api/seat        joins the chat under a name
//	GET  /api/socket      is a WebSocket for messages, people and history
//
// A transfer uploads files that are sent together. The page chooses its key.
//
//	PUT    /api/uploads/{key}          announces the files, reserves their space, and returns their offsets
//	GET    /api/uploads/{key}          returns the offsets
//	PATCH  /api/uploads/{key}/{index}  appends to a file at ?offset=
//	POST   /api/uploads/{key}/send     sends the files to ?conversation=
//	DELETE /api/uploads/{key}          cancels the transfer
//	POST   /api/files                  uploads and sends one file in one request
//
// Files are downloaded by the ID of their message, and a batch by that of its last message.
//
//	POST /api/files/{id}          makes the host fetch a file, and reports the progress
//	GET  /api/files/{id}          returns the file
//	GET  /api/files/{id}/preview  returns its thumbnail
//	GET  /api/batches/{id}        lists the files of a batch
//	POST /api/batches/{id}        makes the host fetch all of them
//	GET  /api/batches/{id}/zip    returns them as an archive
//
// Browsers may not cache these responses, so that a deleted file does not stay on their disks.
//
// POST /api/device redeems a one-time device link, which adds the browser to an existing seat.
//
// A [Window] serves the same page and routes to the host, on a separate loopback listener and without
// cookies. POST /api/window exchanges the code of its one-time URL for keys, one of which every request must
// carry; the key in links works only for files, thumbnails and archives. See [Links] for who may use such a URL.
// POST /api/reopen returns a new code to a process that can read the state directory. Only the
// window's WebSocket accepts requests that manage rooms, guests and settings.
//
// These requests are not a public API: the page and the server are always built together.
//
// The source of the page is in web/chat at the root of the repository. Run make page to build it into dist.
package web
