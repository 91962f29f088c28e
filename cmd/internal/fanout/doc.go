// Package fanout sends a command's messages to the connected recipients first, and to late ones as they arrive.
//
// While the command waits for pending nodes, it keeps what it has sent. When one of them connects, it is "behind":
// a goroutine of its own sends it the kept messages, and those that follow, until it has caught up. So each
// recipient gets each message once and in order, and no recipient waits for one that is not there. A node that
// merely starts during the wait gets only what follows: see claims.
//
// # What a late node gets
//
// These rules also apply to a whisper to a member with several nodes.
//
// A node gets all messages and calls if it was pending before the first send, or is the first to answer at a pending
// address. So does a node that a pending hub, seed or relay has introduced, and a leaf of a pending gateway. Such an
// introduced node misses the earlier messages, with a warning, in two cases:
//
//   - An earlier recipient has left or is EVASIVE. The new node could be that recipient after a restart, as with
//     "zyre call reboot --all". For topic messages, the subscribers of all topics count as recipients.
//   - It has already received a newer message. That can happen if it connects before its hub, relay or gateway has
//     answered, and its beacons do not arrive. "pipe" and "chat" therefore hold its new messages for up to 3 s, or
//     until a flush.
//
// # Limits
//
// The last 32 MiB are kept for recipients that have yet to connect, for up to 1024 groups and names. That limit
// includes an overhead of 256 bytes for a message, and 1,280 for a chat line.
//
// Once connected, a late recipient catches up at its own pace. It applies backpressure only if it falls 64 MiB behind.
// If it leaves first, a warning counts the messages that were not sent.
package fanout
