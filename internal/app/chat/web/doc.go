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
// POST /api/device redeems a one-time device link, which adds the browser to an existing seat.
//
// A [Window] serves the same page and routes to the host, on a separate loopback listener and without
// cookies. POST /api/window exchanges the code of its one-time URL for keys, one of which every request must
// carry; the key in links works only for files, thumbnails and archives. See [Links] for who may use such a URL.
// POST /api/reopen returns a new code to a process that can read the state directory. Only the
// window's WebSocket accepts requests that manage rooms and guests.
//
// These requests are not a public API: the page and the server are always built together.
//
// The source of the page is in web/chat at the root of the repository. Run make page to build it into dist.
//
// # Guests
//
// A new guest starts in the room that the host last selected with /join, or else in the host's
// first room. If the host leaves a room, messages that guests have queued for it are marked as not
// sent. The page refuses text that begins with /w, /whisper or /msg, which would otherwise go to
// the whole room. A guest cannot choose a name that looks like someone else's, or that contains
// check marks, invisible characters or any of these characters:
//
//	( ) [ ] " ~ :
//
// A guest is shown as offline as soon as their phone hides the page, or after 25 s without contact.
// The page reconnects automatically, and opens the room at the first unread message. A message can
// be duplicated only if the host's chat restarts between receiving and acknowledging it. When a
// chat has 50 guests, a new guest can replace one who has been offline for a day.
//
// Enter sends a message, and Shift+Enter inserts a line break. On a phone, Enter inserts a line
// break, and the arrow button sends. Text between lines of three backticks is shown as a code block
// with a copy button. On a phone, swiping right lists the rooms and users.
//
// The tab's title shows the number of unread messages. If several tabs are open, they share this
// count and the mute setting, and only one notifies the user.
//
// Devices stay linked when the chat restarts, and kicking a guest disconnects all of their devices.
//
// # Uploads
//
// Inside a directory, the page skips dotfiles such as .git, empty directories, Thumbs.db and
// desktop.ini. A guest can send up to 1000 files at a time, totaling twice --max-upload or 1 GiB,
// whichever is larger.
//
// An upload continues while the tab is hidden, unless the phone suspends the browser. The host's
// chat keeps an unfinished upload for an hour, unless it restarts or the same guest needs the
// space.
//
// JPEG, PNG, GIF and WebP images of up to 64 MiB get a thumbnail of at most 48 KiB. The original is
// loaded when someone opens or saves it. A single image of up to 300 KiB, or a GIF of up to 10 MiB,
// is shown without a thumbnail.
package web
