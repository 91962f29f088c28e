// Package talk is a chat without a screen: people, rooms with history, whispers that wait, and
// attachments. It reaches the mesh only through the public packages of the library.
//
// A Chat has one node. Each person who uses it has a Seat: the host in the terminal, and guests in
// their browsers. A seat sees the rooms of the chat and its own whispers.
//
// All methods may be called from any goroutine. Names and texts are those of strangers: escape them
// for the place where they are shown.
//
// The protocol and the files are described in docs/protocols/chat.md.
package talk
