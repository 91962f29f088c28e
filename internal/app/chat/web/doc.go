// Package web lets guests take part in a chat with a browser. It serves the page, and reaches the chat
// only through the seat of the guest who asks.
//
// The link of a [Server] has a random token. A browser that opens it gets a cookie with a secret of its
// own, which later finds the guest's seat. The page then uses these requests:
//
//	GET  /api/seat        tells whether the browser has a seat, or may ask for one
//	POST /api/seat        takes a seat under a name
//	GET  /api/socket      is a WebSocket for messages, people and history
//	POST /api/files       attaches a file
//	POST /api/files/{id}  makes the host fetch an attachment, and reports the progress
//	GET  /api/files/{id}  returns an attachment
//
// These requests are not a public API: the page and the server are always built together.
//
// The source of the page is in web/chat at the root of the repository. Run make page to build it into dist.
package web
