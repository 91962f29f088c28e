// Package eventqueue passes the events of a node to the application, and tells the node when to
// apply backpressure.
//
// A channel would limit only the number of events, must either block or drop, and cannot report why it
// was closed. A node must never lose an ENTER, EXIT, JOIN or LEAVE, limits messages by both count and
// size, and keeps answering PINGs while a slow application holds up its senders.
//
// The node adds events with Put, and streams of messages with PutRun. The application takes them
// with Recv or Borrow. While the queue is full, the reader of a connection waits in WaitRoom, unless
// its Throttle or the reserve (UseReserve) admits its messages. A receiver that would otherwise
// sleep may read a connection itself: see Source.
//
// [Callbacks] passes other values to a function of the application, and [NewLogger] passes log lines to
// its handler. Both drop values rather than block the node.
package eventqueue
